// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/// The checksum at the end of the last line of nodes.conf: `vars ... checksum <bytes>-<crc32c>`. It covers all bytes before it. Redis
/// skips it as an unknown variable.
///
/// Thread: stateless.
final class NodesConfChecksum {
    private static final String NAME = " checksum ";
    private static final Pattern VALUE = Pattern.compile("\\d{1,9}-([0-9a-f]{8})\n+");

    /// A torn write joins two contents, so it leaves the beginning of one checksum, the end of the other, or zeros.
    private static final Pattern REMAINS =
            Pattern.compile("^vars .*( check|-[0-9a-f]{8}$)|\\x00", Pattern.MULTILINE);

    /// What a file can start with after a power cut: nothing, zeros, or a part of a node id.
    private static final Pattern BEGINNING = Pattern.compile("[0-9a-f]{0,40}([\\x00 ]|$)");

    enum Verdict {
        INTACT,
        /// The file has no checksum, as after an edit, or when another server has written it.
        UNCHECKED,
        /// The file has no last line with the epochs.
        CUT_OFF,
        DAMAGED
    }

    private NodesConfChecksum() {}

    /// {@return the bytes of the file}
    ///
    /// @param text ends with the line of the variables
    static byte[] add(String text) {
        String covered = text.stripTrailing();
        byte[] bytes = covered.getBytes(UTF_8);
        return (covered + NAME + bytes.length + "-" + crc(bytes, bytes.length) + "\n")
                .getBytes(UTF_8);
    }

    static Verdict verify(byte[] content) {
        String text = new String(content, ISO_8859_1);
        int covered = text.lastIndexOf(NAME);
        Matcher value = VALUE.matcher(covered < 0 ? "" : text.substring(covered + NAME.length()));
        if (!value.matches()) {
            if (isCutOff(text)) {
                return Verdict.CUT_OFF;
            }
            return REMAINS.matcher(text).find() ? Verdict.DAMAGED : Verdict.UNCHECKED;
        }
        return value.group(1).equals(crc(content, covered)) ? Verdict.INTACT : Verdict.DAMAGED;
    }

    private static boolean isCutOff(String text) {
        boolean complete =
                text.endsWith("\n")
                        && text.startsWith("vars ", text.stripTrailing().lastIndexOf('\n') + 1);
        return !complete && BEGINNING.matcher(text).lookingAt();
    }

    private static String crc(byte[] content, int count) {
        var crc = new CRC32C();
        crc.update(content, 0, count);
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
