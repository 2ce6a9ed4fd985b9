// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import dev.dunlin.base.file.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The text between `-----BEGIN label-----` and `-----END label-----` (RFC 7468).
///
/// @param encryption the `DEK-Info` header of a key that is encrypted in OpenSSL's traditional way;
///     else empty
record PemBlock(String label, String encryption, String base64) {
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");
    private static final String ENCRYPTION = "DEK-Info:";

    /// {@return the blocks of a file} Text between them is skipped.
    static List<PemBlock> read(Path file) throws IOException {
        List<PemBlock> blocks = new ArrayList<>();
        Iterator<String> lines = SmallFile.lines(file).iterator();
        while (lines.hasNext()) {
            Matcher begin = BEGIN.matcher(lines.next());
            if (begin.matches()) {
                blocks.add(rest(file, begin.group(1), lines));
            }
        }
        return blocks;
    }

    private static PemBlock rest(Path file, String label, Iterator<String> lines)
            throws IOException {
        String encryption = "";
        var base64 = new StringBuilder();
        while (lines.hasNext()) {
            String line = lines.next();
            if (line.startsWith("-----END ")) {
                return new PemBlock(label, encryption, base64.toString());
            } else if (line.startsWith(ENCRYPTION)) {
                encryption = line.substring(ENCRYPTION.length()).strip();
            } else if (!line.contains(":")) {
                base64.append(line);
            }
        }
        throw new IOException(file + " is cut off: its " + label + " has no end");
    }

    /// {@return the content} Throws [IllegalArgumentException] if it is not Base64.
    byte[] bytes() {
        return Base64.getDecoder().decode(base64);
    }

    /// Leaves out the content, which may be a key.
    @Override
    public String toString() {
        return label;
    }
}
