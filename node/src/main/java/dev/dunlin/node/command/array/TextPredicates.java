// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.array;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import dev.dunlin.formats.codec.Glob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.resp.RespError;
import org.jspecify.annotations.Nullable;

/// Builds the predicates of ARGREP. Letters are those of ASCII.
///
/// Thread: the node's loop. It keeps the last regular expression, because clients repeat their searches.
final class TextPredicates {
    private static final int REGEX_BYTES_MAX = 2048;
    private static final RespError REGEX_EMPTY = RespError.of("ERR regular expression is empty");
    private static final RespError REGEX_TOO_LONG =
            RespError.of(
                    "ERR regular expression is too long, maximum is " + REGEX_BYTES_MAX + " bytes");

    /// What a compiled regular expression takes of the Java heap at most.
    private static final int REGEX_HEAP_BYTES = 2 << 20;

    @FunctionalInterface
    interface Test {
        boolean matches(long address, int bytes);
    }

    private record Regex(
            String source,
            boolean ignoreCase,
            Pattern compiled,
            RegexFilter filter,
            RegexFilter.Ends whole) {}

    private @Nullable Regex last;

    static boolean isKind(Args args, int argument) {
        return args.is(argument, "exact")
                || args.is(argument, "match")
                || args.is(argument, "glob")
                || args.is(argument, "re");
    }

    /// @param kind the argument that names the kind of predicate; its text follows
    static void checkLength(Args args, int kind) {
        CommandException.check(
                !args.is(kind, "re") || args.bytes(kind + 1) <= REGEX_BYTES_MAX, REGEX_TOO_LONG);
    }

    /// @param kind the argument that names the kind of predicate; its text follows
    Test of(Args args, int kind, boolean ignoreCase) {
        long text = args.address(kind + 1);
        int textBytes = args.bytes(kind + 1);
        if (args.is(kind, "exact")) {
            return (address, bytes) ->
                    bytes == textBytes
                            && (ignoreCase
                                    ? equalsIgnoringCase(address, text, bytes)
                                    : Memory.equal(address, text, bytes));
        }
        if (args.is(kind, "match")) {
            return new Substring(text, textBytes, ignoreCase);
        }
        byte[] pattern = HeapRoom.copy(text, textBytes);
        return args.is(kind, "glob")
                ? new Glob(pattern, ignoreCase)::matches
                : regex(new String(pattern, ISO_8859_1), ignoreCase);
    }

    private static boolean equalsIgnoringCase(long left, long right, int bytes) {
        for (int i = 0; i < bytes; i++) {
            if (Glob.lowerCase(Memory.getByte(left + i))
                    != Glob.lowerCase(Memory.getByte(right + i))) {
                return false;
            }
        }
        return true;
    }

    private Test regex(String source, boolean ignoreCase) {
        CommandException.check(!source.isEmpty(), REGEX_EMPTY);
        Regex regex = last;
        if (regex == null || !regex.source.equals(source) || regex.ignoreCase != ignoreCase) {
            HeapRoom.require(REGEX_HEAP_BYTES);
            var filter = new RegexFilter();
            RegexSyntax.Part translated = RegexSyntax.toRe2(source, ignoreCase, filter);
            regex =
                    new Regex(
                            source,
                            ignoreCase,
                            Pattern.compile(translated.text()),
                            filter,
                            translated.ends());
            last = regex;
        }
        Matcher matcher = regex.compiled.matcher("");
        RegexFilter filter = regex.filter;
        RegexFilter.Ends whole = regex.whole;
        return (address, bytes) ->
                filter.mayMatch(whole, address, bytes)
                        && matcher.reset(new NativeText(address, bytes)).find();
    }

    /// Bytes in native memory, one char for each.
    private record NativeText(long address, int length) implements CharSequence {
        @Override
        public char charAt(int index) {
            return (char) (Memory.getByte(address + index) & 0xFF);
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return new NativeText(address + start, end - start);
        }

        @Override
        public String toString() {
            return new String(HeapRoom.copy(address, length), ISO_8859_1);
        }
    }

    /// The search of Knuth, Morris and Pratt, whose time is linear for any text.
    private static final class Substring implements Test {
        private final long wanted;
        private final boolean ignoreCase;

        /// For each prefix of the wanted text: the length of the longest shorter prefix with which it ends.
        private final int[] fallback;

        Substring(long wanted, int bytes, boolean ignoreCase) {
            HeapRoom.require((long) bytes * Integer.BYTES);
            this.wanted = wanted;
            this.ignoreCase = ignoreCase;
            this.fallback = new int[bytes];
            for (int i = 1; i < bytes; i++) {
                fallback[i] = advance(fallback[i - 1], at(wanted + i));
            }
        }

        @Override
        public boolean matches(long address, int bytes) {
            int matched = 0;
            for (int i = 0; i < bytes && matched < fallback.length; i++) {
                matched = advance(matched, at(address + i));
            }
            return matched == fallback.length;
        }

        private int advance(int matched, byte next) {
            int length = matched;
            while (at(wanted + length) != next) {
                if (length == 0) {
                    return 0;
                }
                length = fallback[length - 1];
            }
            return length + 1;
        }

        private byte at(long address) {
            byte c = Memory.getByte(address);
            return ignoreCase ? Glob.lowerCase(c) : c;
        }
    }
}
