// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.file.SmallFile;
import dev.dunlin.base.text.PlainText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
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
    ///
    /// A comment is never preferred to a password, so comments come last. They are still tried, because a node accepts every line of its file.
    public static Passwords read(Path file) throws IOException {
        return of(file, SmallFile.lines(file));
    }

    private static Passwords of(Path file, List<String> lines) throws IOException {
        if (lines.isEmpty() || lines.size() > COUNT_MAX) {
            throw new IOException(file + " must hold 1 to " + COUNT_MAX + " passwords, one a line");
        }
        return new Passwords(
                lines.stream().sorted(Comparator.comparing(SmallFile::isComment)).toList());
    }

    /// {@return the passwords of a file, for a cluster that is to get them} A comment never becomes a password.
    ///
    /// @param notes gets a line if the file may be meant otherwise than it is read
    public static Passwords readNew(Path file, Consumer<String> notes) throws IOException {
        return read(file).withoutComments(file, notes);
    }

    /// Same as [#readNew], for a user. The manual promises that this file may also be UTF-16 with a byte order mark.
    public static Passwords readOfUser(Path file, Consumer<String> notes) throws IOException {
        return of(file, SmallFile.lines(file, Passwords::decodeOfUser))
                .withoutComments(file, notes);
    }

    private static String decodeOfUser(byte[] bytes) throws IOException {
        boolean marked = bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe;
        return PlainText.decode(
                PlainText.raw(marked ? new String(bytes, UTF_16).getBytes(UTF_8) : bytes));
    }

    private Passwords withoutComments(Path file, Consumer<String> notes) throws IOException {
        List<String> passwords = all.stream().filter(line -> !SmallFile.isComment(line)).toList();
        if (passwords.isEmpty()) {
            throw new IOException(file + " has only comments, which begin with # and a space");
        }
        if (passwords.size() < all.size()) {
            notes.accept(
                    "note: the lines of "
                            + file
                            + " that begin with # and a space are comments, not passwords");
        }
        if (passwords.stream().anyMatch(line -> line.startsWith("#"))) {
            notes.accept(
                    "warning: a line of "
                            + file
                            + " begins with #, and is a password; if it is meant as a comment, put a space after the #");
        }
        return new Passwords(passwords);
    }

    /// Leaves out the passwords, because this is logged.
    @Override
    public String toString() {
        return "count=" + all.size();
    }
}
