// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.formats.codec.Glob;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.ValueType;
import dev.dunlin.store.offheap.Entry;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The options MATCH, COUNT, TYPE, NOVALUES and SLOT of SCAN, HSCAN, SSCAN, ZSCAN and CLUSTERSCAN.
///
/// @param count about how many elements one call should return
/// @param onlyNames whether to leave out the values of a hash
/// @param slot the only slot to look into, or [#ALL_SLOTS]
public record ScanOptions(
        long count, @Nullable Glob pattern, @Nullable String type, boolean onlyNames, int slot) {
    public static final int ALL_SLOTS = -1;

    private static final long COUNT_DEFAULT = 10;

    /// How much of an unknown type's name an error repeats.
    private static final int TYPE_NAME_SHOWN_BYTES = 128;

    /// How many buckets a call may visit for each element that it should return, so
    /// that a sparse table does not hold up the loop.
    private static final long BUCKETS_PER_ELEMENT = 10;

    public static ScanOptions parse(Args args, int from, boolean takesType) {
        long count = COUNT_DEFAULT;
        Glob pattern = null;
        String type = null;
        boolean onlyNames = false;
        boolean ofCluster = args.is(0, "clusterscan");
        int slot = ALL_SLOTS;
        for (int i = from; i < args.count(); i++) {
            boolean hasValue = i + 1 < args.count();
            if (hasValue && args.is(i, "count")) {
                count = args.longAt(++i);
                if (count < 1) {
                    throw new CommandException(RespError.SYNTAX);
                }
            } else if (hasValue && args.is(i, "match")) {
                pattern = new Glob(args.copy(++i));
            } else if (hasValue && takesType && args.is(i, "type")) {
                type = args.text(++i).toLowerCase(Locale.ROOT);
                if (ofCluster && !ValueType.isTypeName(type)) {
                    throw new CommandException(
                            RespError.ofBytes(
                                    "ERR unknown type name '"
                                            + RespError.quoted(args.copy(i), TYPE_NAME_SHOWN_BYTES)
                                            + "'"));
                }
            } else if (hasValue && args.is(i, "slot") && ofCluster) {
                if (slot != ALL_SLOTS) {
                    throw new CommandException(
                            RespError.of("ERR SLOT option can only be specified once"));
                }
                slot = args.intAt(++i, 0, Slot.COUNT - 1, RespError.INVALID_SLOT);
            } else if (args.is(i, "novalues")) {
                require(args.is(0, "hscan"), "NOVALUES option can only be used in HSCAN");
                onlyNames = true;
            } else if (args.is(i, "noscores")) {
                require(args.is(0, "zscan"), "NOSCORES option can only be used in ZSCAN");
                onlyNames = true;
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        return new ScanOptions(count, pattern, type, onlyNames, slot);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new CommandException(RespError.of("ERR " + otherwise));
        }
    }

    public boolean accepts(long entry) {
        return acceptsName(Entry.key(entry), Entry.keyBytes(entry))
                && (type == null || type.equalsIgnoreCase(ValueType.typeName(entry)));
    }

    public boolean acceptsName(long address, int bytes) {
        return pattern == null || pattern.matchesAll() || pattern.matches(address, bytes);
    }

    /// {@return how many buckets a call visits at most, if it should return `count` elements}
    public static long buckets(long count) {
        return count > Long.MAX_VALUE / BUCKETS_PER_ELEMENT
                ? Long.MAX_VALUE
                : count * BUCKETS_PER_ELEMENT;
    }

    /// Reads a cursor as Redis does, with the rules of C's `strtoul`: a sign is allowed, and an empty text is 0.
    public static long cursor(Args args, int argument) {
        // C reads only up to a zero byte.
        byte[] text =
                RespError.quoted(args.copy(argument), args.bytes(argument)).getBytes(ISO_8859_1);
        int at = text.length > 0 && (text[0] == '-' || text[0] == '+') ? 1 : 0;
        boolean valid = at < text.length || text.length == 0;
        long value = 0;
        for (; valid && at < text.length; at++) {
            int digit = text[at] - '0';
            valid =
                    digit >= 0
                            && digit <= 9
                            && (Long.compareUnsigned(value, Long.divideUnsigned(-1, 10)) < 0
                                    || (value == Long.divideUnsigned(-1, 10)
                                            && digit <= Long.remainderUnsigned(-1, 10)));
            value = value * 10 + digit;
        }
        if (!valid) {
            throw new CommandException(RespError.INVALID_CURSOR);
        }
        return text.length > 0 && text[0] == '-' ? -value : value;
    }
}
