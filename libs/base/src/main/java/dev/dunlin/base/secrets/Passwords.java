// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import dev.dunlin.base.file.SmallFile;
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
    /// Comments come last. They are still tried, because an earlier release may have made one a password.
    public static Passwords read(Path file) throws IOException {
        List<String> lines = SmallFile.lines(file);
        if (lines.isEmpty() || lines.size() > COUNT_MAX) {
            throw new IOException(file + " must hold 1 to " + COUNT_MAX + " passwords, one a line");
        }
        return new Passwords(
                lines.stream().sorted(Comparator.comparing(SmallFile::isComment)).toList());
    }

    /// {@return the passwords of a file, for a user or a cluster that is to get them} A comment never becomes a password.
    ///
    /// @param notes gets a line if the file may be meant otherwise than it is read
    public static Passwords readNew(Path file, Consumer<String> notes) throws IOException {
        Passwords read = read(file);
        if (!read.areText()) {
            throw new IOException(notText(file));
        }
        List<String> lines = read.all();
        List<String> passwords = lines.stream().filter(line -> !SmallFile.isComment(line)).toList();
        if (passwords.isEmpty()) {
            throw new IOException(file + " has only comments, which begin with # and a space");
        }
        if (passwords.size() < lines.size()) {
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

    /// {@return whether their file was in an encoding that is understood} Otherwise they are not what its author typed.
    boolean areText() {
        return all.stream()
                .noneMatch(line ->
                        line.indexOf('\0') >= 0
                                || (line.indexOf('\uFFFD') >= 0 && !SmallFile.isComment(line)));
    }

    static String notText(Path file) {
        return file + " is not UTF-8 text, so its password is misread; save it as UTF-8";
    }

    /// Leaves out the passwords, because this is logged.
    @Override
    public String toString() {
        return "count=" + all.size();
    }
}
