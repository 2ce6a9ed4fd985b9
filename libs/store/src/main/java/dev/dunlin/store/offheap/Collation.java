// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.formats.memory.CBytes;
import dev.dunlin.formats.memory.CLibrary;
import java.util.Optional;

/// The order of texts in a locale of the C library. Java's own collators order differently from a Redis on the same machine.
///
/// The locale of the process is not changed.
///
/// Thread: the one that opened it.
public final class Collation implements AutoCloseable {
    private static final CLibrary.Function OPEN = CLibrary.function("newlocale");
    private static final CLibrary.Function COMPARE = CLibrary.function("strcoll_l");
    private static final CLibrary.Function FREE = CLibrary.function("freelocale");
    private static final int LC_COLLATE_MASK =
            System.getProperty("os.name").equals("Linux") ? 8 : 1;
    private static final int NAME_CHARS_MAX = 255;

    private final long locale;

    private Collation(long locale) {
        this.locale = locale;
    }

    /// {@return the order of this locale, or nothing if it is not installed}
    public static Optional<Collation> open(String name) {
        // With a slash, the C library would read any file as a locale.
        if (name.length() > NAME_CHARS_MAX || name.contains("/") || name.contains("\0")) {
            return Optional.empty();
        }
        try (var text = new CBytes(name)) {
            long locale = OPEN.call(LC_COLLATE_MASK, text.address(), 0);
            return locale == 0 ? Optional.empty() : Optional.of(new Collation(locale));
        }
    }

    /// {@return the same name}
    ///
    /// @throws IllegalArgumentException unless it is empty or names an installed locale
    public static String require(String name) {
        if (!name.isEmpty()) {
            open(name)
                    .orElseThrow(() -> new IllegalArgumentException("Invalid locale name"))
                    .close();
        }
        return name;
    }

    /// Compares two texts, each up to its first zero byte.
    public int compare(byte[] left, byte[] right) {
        try (var a = new CBytes(left);
                var b = new CBytes(right)) {
            return (int) COMPARE.call(a.address(), b.address(), locale);
        }
    }

    @Override
    public void close() {
        FREE.call(locale, 0, 0);
    }
}
