// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.testkit.RespClient;

/// Commands as the text they are on the wire, one character per byte.
public final class RespText {
    private RespText() {}

    public static String resp(String... words) {
        return RespClient.request((Object[]) words);
    }

    /// {@return a data set as a primary sends it}
    public static String bulk(byte[] file) {
        return "$" + file.length + "\r\n" + new String(file, ISO_8859_1);
    }
}
