// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A format in which a whole file is packed, as the exports of hosted services are.
public enum FileCompression {
    GZIP("1f8b08"),
    ZIP("504b0304"),
    ZSTD("28b52ffd"),
    XZ("fd377a585a00");

    private final String magicHex;

    FileCompression(String magicHex) {
        this.magicHex = magicHex;
    }

    /// {@return that of a file which begins like this, or null}
    public static @Nullable FileCompression of(byte[] first) {
        String hex = HexFormat.of().formatHex(first);
        return Arrays.stream(values())
                .filter(format -> hex.startsWith(format.magicHex))
                .findFirst()
                .orElse(null);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
