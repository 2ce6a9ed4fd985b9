// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.args;

import dev.dunlin.base.receipt.RequestId;
import dev.dunlin.node.resp.RespError;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the words that give a command an id: `ONCE (SEQ session:number:time | ID id) [FETCH] command ...`.
///
/// Thread: stateless.
public final class OncePrefix {
    public static final String NAME = "once";

    private static final int WORDS = 3;
    private static final int ID_BYTES_MAX = 256;
    private static final Pattern SEQUENCE =
            Pattern.compile("([\\w-]{1,64}):([1-9]\\d{0,18}):(\\d{1,15})");

    private static final RespError INVALID_ID =
            RespError.of("ERR the id of ONCE ID must have 1 to " + ID_BYTES_MAX + " bytes");
    private static final RespError INVALID_SEQUENCE =
            RespError.of(
                    "ERR the id of ONCE SEQ must be SESSION:NUMBER:UNIX-MS, with a session of 1 to 64 letters, digits, '-' or '_', and a number above 0");

    private OncePrefix() {}

    /// Makes the arguments of ONCE those of its command. Does nothing if they lack the keyword or the command.
    ///
    /// @return whether it has done so
    public static boolean skip(Args args) {
        if (args.count() <= WORDS || !(args.is(1, "seq") || args.is(1, "id"))) {
            return false;
        }
        args.skipPrefix(args.count() > WORDS + 1 && args.is(WORDS, "fetch") ? WORDS + 1 : WORDS);
        return true;
    }

    /// {@return whether the client only asks for the receipt} Like [#id], this needs arguments that have been through [#skip].
    public static boolean isFetch(Args args) {
        return args.prefixWords() > WORDS;
    }

    /// @throws CommandException if the id is invalid
    public static RequestId id(Args args, String user, int slot, long digest) {
        int keyword = 1 - args.prefixWords();
        String text = args.bytesAsText(keyword + 1, ID_BYTES_MAX + 1);
        if (args.is(keyword, "id")) {
            CommandException.check(!text.isEmpty() && text.length() <= ID_BYTES_MAX, INVALID_ID);
            return RequestId.own(user, text, slot, digest);
        }
        Matcher parts = SEQUENCE.matcher(text);
        CommandException.check(parts.matches(), INVALID_SEQUENCE);
        long number = Long.parseUnsignedLong(text, parts.start(2), parts.end(2), 10);
        CommandException.check(number > 0, INVALID_SEQUENCE);
        long madeMs = Long.parseLong(text, parts.start(3), parts.end(3), 10);
        return RequestId.ofSession(user, parts.group(1), number, madeMs, slot, digest);
    }
}
