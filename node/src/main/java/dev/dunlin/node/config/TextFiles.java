// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.file.SmallFile;
import dev.dunlin.base.secrets.SecretLines;
import dev.dunlin.base.text.PlainText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Reads and replaces a node's small files. A text has one character for each byte.
public final class TextFiles {
    private static final int BYTES_MAX = 16 << 20;

    private TextFiles() {}

    /// {@return the text of a file that the node has written} A damaged file is no error here, because its reader may be able to repair it.
    ///
    /// @throws IOException whose message names the file and the reason
    public static String read(Path file) throws IOException {
        return read(file, bytes -> new String(bytes, ISO_8859_1));
    }

    /// Same as [#read(Path)], for a file that people edit, such as redis.conf. It must be [PlainText].
    public static String readEdited(Path file) throws IOException {
        return read(file, PlainText::raw);
    }

    private static String read(Path file, SmallFile.Decoder decoder) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new IOException("it is larger than 16 MB");
            }
            return decoder.decode(bytes);
        } catch (IOException e) {
            String reason =
                    switch (e) {
                        case NoSuchFileException _ -> "No such file or directory";
                        case AccessDeniedException _ -> "Permission denied";
                        default -> e.getMessage();
                    };
            throw new IOException("'" + file + "': " + reason, e);
        }
    }

    /// {@return the lines of the text of a password file} Its secrets are decoded, unlike that text.
    public static SecretLines passwords(String text) {
        return new SecretLines("the file", PlainText.shown(text));
    }

    /// Replaces a file, at once or not at all. It keeps its permissions, because it may hold passwords; a new one is for its owner alone.
    public static void replace(Path file, String text) throws IOException {
        AtomicFile.rewrite(file, text.getBytes(ISO_8859_1), AtomicFile.PRIVATE);
    }
}
