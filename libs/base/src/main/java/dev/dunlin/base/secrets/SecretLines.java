// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import dev.dunlin.base.file.SmallFile;
import dev.dunlin.base.text.PlainText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Decides which lines of a file of passwords, tokens or bus secrets are secrets. All programs use this rule.
///
/// | Line | Is |
/// |---|---|
/// | `# production`, `#admin ann TOKEN`, `###` | a comment |
/// | `#word` | a secret if the file has no other, as password generators write it; otherwise unclear, and an error |
/// | `\#word` | the secret `#word` |
///
/// Messages quote no line. Immutable.
public final class SecretLines {
    private static final Pattern COMMENT =
            Pattern.compile("#++|#[^\\s\\h]*+[\\s\\h].*", Pattern.DOTALL);
    private static final Pattern ESCAPED = Pattern.compile("\\\\+#.*", Pattern.DOTALL);

    /// What decoding leaves of bytes that are not UTF-8.
    private static final char UNDECODED = '\uFFFD';

    private final String source;

    /// Those that are neither blank nor comments.
    private final List<Line> lines;

    private final boolean hasComments;

    private record Line(int number, String text) {
        boolean mayBeComment() {
            return text.startsWith("#");
        }

        String secret() {
            return ESCAPED.matcher(text).matches() ? text.substring(1) : text;
        }
    }

    /// @param source names the text in messages
    public SecretLines(String source, String text) {
        this.source = source;
        List<String> all = SmallFile.stripped(text);
        lines =
                IntStream.range(0, all.size())
                        .mapToObj(index -> new Line(index + 1, all.get(index)))
                        .filter(line -> !line.text.isEmpty() && !isComment(line.text))
                        .toList();
        hasComments = all.stream().anyMatch(SecretLines::isComment);
    }

    public static SecretLines read(Path file) throws IOException {
        return new SecretLines(
                file.toString(),
                SmallFile.text(file, bytes -> PlainText.shown(PlainText.raw(bytes))));
    }

    /// {@return the line that stands for this secret in a file}
    public static String lineOf(String secret) {
        return secret.startsWith("#") || ESCAPED.matcher(secret).matches() ? "\\" + secret : secret;
    }

    /// {@return the secrets, of which there is at least one}
    ///
    /// @throws IOException if there is none, or a line is unclear
    public List<String> all() throws IOException {
        if (lines.isEmpty()) {
            throw new IOException(
                    source
                            + " is empty or has only comments, and no password, token or secret; add one on a line of its own");
        }
        for (Line line : lines) {
            Optional<String> problem = problem(line);
            if (problem.isPresent()) {
                throw new IOException(source + ": " + problem.get());
            }
        }
        return lines.stream().map(Line::secret).toList();
    }

    /// {@return the secrets of the lines that are not in doubt, and those in use that the file still contains} It may be none.
    ///
    /// This is for reloading a file that has a mistake, which must not keep a removed secret valid.
    public List<String> valid(Collection<String> inUse) {
        return lines.stream()
                .filter(line -> problem(line).isEmpty() || inUse.contains(line.secret()))
                .map(Line::secret)
                .toList();
    }

    /// {@return the lines of a file whose entries never begin with `#`, so that such a line can only be a comment}
    public List<String> entries() {
        return lines.stream().filter(line -> !line.mayBeComment()).map(Line::text).toList();
    }

    /// {@return a warning if the only secret may be meant as a comment}
    public Optional<String> warning() {
        return lines.size() == 1 && lines.getFirst().mayBeComment()
                ? Optional.of(
                        "a line of "
                                + source
                                + " begins with #, and is a password; if it is meant as a comment, put a space after the #")
                : Optional.empty();
    }

    public boolean hasComments() {
        return hasComments;
    }

    private static boolean isComment(String line) {
        return COMMENT.matcher(line).matches();
    }

    private Optional<String> problem(Line line) {
        if (line.text.indexOf(UNDECODED) >= 0) {
            return Optional.of("it is not UTF-8 text; save it as UTF-8");
        }
        return line.mayBeComment() && lines.size() > 1
                ? Optional.of(
                        "line "
                                + line.number
                                + " may be a comment or a secret; put a space after the # of a comment, or a backslash before that of a secret")
                : Optional.empty();
    }
}
