// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.file;

import dev.dunlin.base.text.PlainText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Reads a small [PlainText] file, such as one with certificates or secrets.
public final class SmallFile {
    /// The certificates of all public CAs together take a twentieth of this.
    private static final int BYTES_MAX = 4 << 20;

    private SmallFile() {}

    /// {@return the lines that are not blank, without leading and trailing whitespace}
    ///
    /// @throws IOException naming the file and what is wrong with it
    public static List<String> lines(Path file) throws IOException {
        return lines(file, bytes -> PlainText.decode(PlainText.raw(bytes)));
    }

    /// Makes text of a file's bytes, or throws with the reason.
    @FunctionalInterface
    public interface Decoder {
        String decode(byte[] bytes) throws IOException;
    }

    /// Same as [#lines(Path)], for a file that need not be UTF-8.
    public static List<String> lines(Path file, Decoder decoder) throws IOException {
        return stripped(text(file, decoder)).stream().filter(line -> !line.isEmpty()).toList();
    }

    /// {@return the whole text} Errors are those of [#lines(Path)].
    public static String text(Path file, Decoder decoder) throws IOException {
        // Opening a pipe could take for ever.
        if (!Files.isRegularFile(file)) {
            throw new IOException("cannot read " + file + ": no such file");
        }
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        } catch (AccessDeniedException e) {
            throw new IOException("cannot read " + file + ": permission denied", e);
        }
        if (bytes.length > BYTES_MAX) {
            throw new IOException("cannot read " + file + ": it is larger than 4 MiB");
        }
        try {
            return decoder.decode(bytes);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /// {@return all lines of a text, without leading and trailing whitespace}
    public static List<String> stripped(String text) {
        // Files that were concatenated have a byte order mark each.
        return text.replace("\uFEFF", "").lines().map(String::strip).toList();
    }
}
