// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.array;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.support.Lookup;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.array.ArrayCursor;
import dev.dunlin.store.value.array.ArrayValue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the keys and indexes of array commands, and writes indexes to replies.
///
/// Thread: the node's loop.
final class ArrayArgs {
    static final Lookup<ArrayValue> LOOKUP = new Lookup<>(ValueKind::isArray, Values::arrays);

    private static final RespError INVALID_INDEX = RespError.of("ERR invalid array index");
    private static final RespError LIMIT_NOT_POSITIVE = RespError.of("ERR LIMIT must be positive");

    /// Any number of so many digits fits into a long.
    private static final int SAFE_DIGITS = 18;

    private static final int TEXT_BYTES_MAX = 128;

    /// What C's `strtoull` takes, which Redis falls back on. It stops at a zero byte.
    private static final Pattern UNSIGNED =
            Pattern.compile("\\s*\\+?([0-9]+)(?:\\x00.*)?|\\s*-(0+)", Pattern.DOTALL);

    private ArrayArgs() {}

    /// {@return the index in an argument, unsigned}
    static long index(Args args, int argument) {
        long index = unsigned(args, argument);
        CommandException.check(
                Long.compareUnsigned(index, ArrayValue.INDEX_MAX) <= 0, INVALID_INDEX);
        return index;
    }

    /// Checks the indexes after the key, so that a command fails before it changes anything.
    static void requireIndexes(Args args, int step) {
        for (int i = 2; i < args.count(); i += step) {
            long _ = index(args, i);
        }
    }

    static long unsigned(Args args, int argument) {
        long address = args.address(argument);
        int bytes = args.bytes(argument);
        if (bytes == 0 || bytes > SAFE_DIGITS) {
            return unusual(args, argument);
        }
        long number = 0;
        for (int i = 0; i < bytes; i++) {
            int digit = Memory.getByte(address + i) - '0';
            if (digit < 0 || digit > 9) {
                return unusual(args, argument);
            }
            number = number * 10 + digit;
        }
        return number;
    }

    private static long unusual(Args args, int argument) {
        CommandException.check(args.bytes(argument) <= TEXT_BYTES_MAX, INVALID_INDEX);
        Matcher number = UNSIGNED.matcher(new String(args.copy(argument), ISO_8859_1));
        CommandException.check(number.matches(), INVALID_INDEX);
        try {
            return number.group(1) == null ? 0 : Long.parseUnsignedLong(number.group(1));
        } catch (NumberFormatException _) {
            throw new CommandException(INVALID_INDEX);
        }
    }

    /// {@return the value of a LIMIT option}
    static long limit(Args args, int argument) {
        long limit = args.longAt(argument);
        CommandException.check(limit > 0, LIMIT_NOT_POSITIVE);
        return limit;
    }

    /// A number that an integer reply cannot hold is sent as a big number, which is a string in RESP2.
    static void replyUnsigned(ReplyWriter reply, long number) {
        if (number >= 0) {
            reply.integer(number);
        } else {
            reply.bigNumber(Long.toUnsignedString(number).getBytes(ISO_8859_1));
        }
    }

    /// Writes the index and the value of the cursor's element.
    static void replyPair(ReplyWriter reply, ArrayCursor element) {
        reply.array(2);
        replyUnsigned(reply, element.index());
        reply.bulk(element.address(), element.bytes());
    }
}
