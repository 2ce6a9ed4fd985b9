// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/// Commands as the text they are on the wire, one character per byte.
public final class RespText {
    private RespText() {}

    public static String resp(String... words) {
        StringBuilder text = new StringBuilder("*" + words.length + "\r\n");
        for (String word : words) {
            text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        return text.toString();
    }

    /// {@return a data set as a primary sends it}
    public static String bulk(byte[] file) {
        return "$" + file.length + "\r\n" + new String(file, ISO_8859_1);
    }
}
