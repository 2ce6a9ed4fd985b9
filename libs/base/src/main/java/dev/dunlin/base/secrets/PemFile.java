// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import dev.dunlin.base.file.SmallFile;
import dev.dunlin.base.text.PlainText;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/// Splits a file into its PEM blocks (RFC 7468). Text between them is skipped.
final class PemFile {
    private PemFile() {}

    /// {@return the blocks whose label ends with `label`}
    static List<PemObject> blocks(Path file, String label) throws IOException {
        // Tools write names in any encoding between the blocks.
        List<String> lines = SmallFile.lines(file, bytes -> PlainText.shown(PlainText.raw(bytes)));
        String text = String.join("\n", lines);
        List<PemObject> blocks = new ArrayList<>();
        try (var reader = new PemReader(new StringReader(text))) {
            for (PemObject block = reader.readPemObject();
                    block != null;
                    block = reader.readPemObject()) {
                if (block.getType().endsWith(label)) {
                    blocks.add(block);
                }
            }
        } catch (IOException | DecoderException e) {
            throw new IOException(
                    file
                            + " is cut off or damaged: "
                            + e.getMessage()
                            + PlainText.invisibleIn(text),
                    e);
        }
        if (blocks.isEmpty()) {
            // The reader skips a block whose first line it does not recognize.
            for (String line : lines) {
                String invisible = PlainText.invisibleIn(line);
                if (line.contains("-----BEGIN") && !invisible.isEmpty()) {
                    throw new IOException(file + " has a damaged BEGIN line" + invisible);
                }
            }
        }
        return blocks;
    }
}
