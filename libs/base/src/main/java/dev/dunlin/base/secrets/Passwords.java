// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.file.SmallFile;
import dev.dunlin.base.text.PlainText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/// The passwords that a node may require, in the order in which to try them. There are several
/// while one is being rotated.
public record Passwords(List<String> all) {
    /// Each wrong password costs a connection.
    private static final int COUNT_MAX = 16;

    /// Copies the list.
    public Passwords {
        all = List.copyOf(all);
    }

    /// {@return the passwords of a file that has one a line}
    public static Passwords read(Path file) throws IOException {
        return readNew(file, _ -> {});
    }

    /// {@return the passwords of a file, for a cluster that is to get them}
    ///
    /// @param notes gets a line if the file may be meant otherwise than it is read
    public static Passwords readNew(Path file, Consumer<String> notes) throws IOException {
        return of(file, SecretLines.read(file), notes);
    }

    /// Same as [#readNew], for a user. The manual promises that this file may also be UTF-16 with a byte order mark.
    public static Passwords readOfUser(Path file, Consumer<String> notes) throws IOException {
        String text = SmallFile.text(file, Passwords::decodeOfUser);
        return of(file, new SecretLines(file.toString(), text), notes);
    }

    private static String decodeOfUser(byte[] bytes) throws IOException {
        boolean marked = bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe;
        return PlainText.decode(
                PlainText.raw(marked ? new String(bytes, UTF_16).getBytes(UTF_8) : bytes));
    }

    private static Passwords of(Path file, SecretLines lines, Consumer<String> notes)
            throws IOException {
        List<String> passwords = lines.all();
        if (passwords.size() > COUNT_MAX) {
            throw new IOException(file + " must hold 1 to " + COUNT_MAX + " passwords, one a line");
        }
        lines.warning().ifPresent(warning -> notes.accept("warning: " + warning));
        if (lines.hasComments()) {
            notes.accept("note: some lines of " + file + " are comments, not passwords");
        }
        return new Passwords(passwords);
    }

    /// Leaves out the passwords, because this is logged.
    @Override
    public String toString() {
        return "count=" + all.size();
    }
}
