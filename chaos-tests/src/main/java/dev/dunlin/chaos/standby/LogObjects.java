// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.chaos.cluster.HarnessException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/// What the harness knows of the objects of an archive's log. Pure.
final class LogObjects {
    private static final Pattern NAME = Pattern.compile(".*/log/\\d+/\\d+\\.gz");
    private static final Pattern UNTIL = Pattern.compile("\"untilMs\":(\\d+)");

    private LogObjects() {}

    static boolean isOne(String path) {
        return NAME.matcher(path).matches();
    }

    /// {@return the Unix time before which the log has every write, with this object}
    static long untilMs(byte[] object) {
        try (var in = new GZIPInputStream(new ByteArrayInputStream(object))) {
            String text = new String(in.readAllBytes(), ISO_8859_1);
            return Long.parseLong(
                    UNTIL.matcher(text.substring(text.lastIndexOf("{\"format\"")))
                            .results()
                            .findFirst()
                            .orElseThrow()
                            .group(1));
        } catch (IOException e) {
            throw new HarnessException("an object of the log is no gzip file", e);
        }
    }
}
