// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.memory.Memory;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A pattern with `*`, `?`, `[a-z]`, `[^a]` and `\`, matched exactly as in Redis, including its odd cases.
///
/// An unclosed class ends with the pattern. Ranges may be written backwards. `*` alone does not match an empty text. A backslash
/// at the end stands for itself. Matching fails when more than 1,000 stars are nested, and when a long
/// pattern has been compared with each byte of the text more than 1,000 times.
///
/// Thread: a matcher belongs to one thread.
public final class Glob {
    private static final int NESTING_MAX = 1000;

    /// Without a limit, a pattern and a text of a megabyte each take hours.
    private static final int STEPS_FOR_EACH_BYTE = 1000;

    /// How many more bytes of the pattern may be read for the current text.
    private long stepsLeft;

    private final byte[] pattern;
    private final boolean matchesAll;

    /// How many bytes at the start of the pattern stand for themselves.
    private final int plainBytes;

    private final boolean ignoreCase;

    /// Whether the part after a star matches nowhere in the rest of the text. Then earlier stars need not try any further.
    private boolean hopeless;

    /// The text, while one on the heap is being matched. Addresses are then its indexes.
    private byte @Nullable [] array;

    public Glob(byte[] pattern) {
        this(pattern, false);
    }

    /// @param ignoreCase of ASCII letters
    public Glob(byte[] pattern, boolean ignoreCase) {
        this.pattern = pattern;
        this.ignoreCase = ignoreCase;
        this.matchesAll = pattern.length == 1 && pattern[0] == '*';
        int plain = 0;
        while (plain < pattern.length && !isSpecial(pattern[plain])) {
            plain++;
        }
        this.plainBytes = plain;
    }

    private static boolean isSpecial(byte c) {
        return c == '*' || c == '?' || c == '[' || c == '\\';
    }

    /// {@return whether the pattern is just `*`; then callers need not match at all}
    public boolean matchesAll() {
        return matchesAll;
    }

    /// {@return a key whose slot all keys have that can match, or null when they may be in several}
    public byte @Nullable [] keyOfSlot() {
        int plain = plainBytes;
        if (plain == pattern.length) {
            return pattern.clone();
        }
        // The rest does not matter if there is a hash tag in front of it.
        String start = new String(pattern, 0, plain, ISO_8859_1);
        int open = start.indexOf('{');
        return open >= 0 && start.indexOf('}', open) > open + 1
                ? Arrays.copyOf(pattern, plain)
                : null;
    }

    /// {@return whether the pattern matches all of this text}
    public boolean matches(byte[] text) {
        array = text;
        try {
            return matches(0, text.length);
        } finally {
            array = null;
        }
    }

    /// {@return whether the pattern matches all of these bytes}
    public boolean matches(long address, int bytes) {
        // Most texts that do not match differ in the plain start. The last byte is left over,
        // because the end of a text has its own rules.
        int plain = ignoreCase ? 0 : Math.clamp(bytes - 1L, 0, plainBytes);
        for (int i = 0; i < plain; i++) {
            if (pattern[i] != byteAt(address + i)) {
                return false;
            }
        }
        hopeless = false;
        stepsLeft = (long) STEPS_FOR_EACH_BYTE * bytes + 2L * pattern.length - plain;
        return matches(plain, address + plain, address + bytes, 0);
    }

    private boolean matches(int from, long text, long end, int nesting) {
        if (nesting > NESTING_MAX) {
            return false;
        }
        int p = from;
        long at = text;
        while (p < pattern.length && at < end) {
            stepsLeft--;
            switch (pattern[p]) {
                case '*' -> {
                    return p + 1 == pattern.length || matchesStar(p, at, end, nesting);
                }
                case '?' -> at++;
                case '[' -> {
                    p = matchClass(p, byteAt(at));
                    if (p < 0) {
                        return false;
                    }
                    at++;
                }
                default -> {
                    if (pattern[p] == '\\' && p + 1 < pattern.length) {
                        p++;
                    }
                    if (fold(pattern[p]) != fold(byteAt(at))) {
                        return false;
                    }
                    at++;
                }
            }
            p++;
            if (at == end) {
                while (p < pattern.length && pattern[p] == '*') {
                    p++;
                }
                break;
            }
        }
        return p == pattern.length && at == end;
    }

    private boolean matchesStar(int star, long text, long end, int nesting) {
        int p = star;
        while (p + 1 < pattern.length && pattern[p + 1] == '*') {
            stepsLeft--;
            p++;
        }
        if (p + 1 == pattern.length) {
            return true;
        }
        byte next = pattern[p + 1];
        boolean isPlain = !ignoreCase && !isSpecial(next);
        for (long at = text; at < end; at++) {
            if (isPlain && byteAt(at) != next) {
                stepsLeft--;
            } else if (matches(p + 1, at, end, nesting + 1)) {
                return true;
            }
            if (hopeless || stepsLeft < 0) {
                return false;
            }
        }
        hopeless = true;
        return false;
    }

    /// {@return the position of the class's last character, or -1 when `c` is not in it}
    private int matchClass(int open, byte c) {
        int p = open + 1;
        boolean negated = p < pattern.length && pattern[p] == '^';
        if (negated) {
            p++;
        }
        boolean match = false;
        while (true) {
            stepsLeft--;
            if (p >= pattern.length) {
                p = pattern.length - 1;
                break;
            }
            if (pattern[p] == '\\' && p + 1 < pattern.length) {
                p++;
                match |= pattern[p] == c;
            } else if (pattern[p] == ']') {
                break;
            } else if (p + 2 < pattern.length && pattern[p + 1] == '-') {
                int low = fold((byte) Math.min(pattern[p], pattern[p + 2]));
                int high = fold((byte) Math.max(pattern[p], pattern[p + 2]));
                p += 2;
                match |= (fold(c) - low | high - fold(c)) >= 0;
            } else {
                match |= fold(pattern[p]) == fold(c);
            }
            p++;
        }
        return match != negated ? p : -1;
    }

    private byte byteAt(long address) {
        return array == null ? Memory.getByte(address) : array[(int) address];
    }

    private byte fold(byte c) {
        return ignoreCase ? lowerCase(c) : c;
    }

    /// {@return an ASCII letter in lower case, and any other byte as it is}
    public static byte lowerCase(byte c) {
        return c >= 'A' && c <= 'Z' ? (byte) (c + ('a' - 'A')) : c;
    }
}
