// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.stored;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.node.config.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the stored configuration in two files, and repairs either from the other.
///
/// `nodes.conf.stored` has the plain text. `nodes.conf.stored.copy` has a line with the checksum, and then
/// the same text. The copy is written first.
///
/// The second copy is local, because a node needs `appendonly` before it loads its data, and it meets other nodes only after that.
///
/// Thread: one owner.
final class ConfigurationFile {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationFile.class);
    private static final Pattern CHECKSUM = Pattern.compile("crc32c \\p{XDigit}{8}\n");
    private static final int CHECKSUM_BYTES = checksumLine("").length();

    private final Path plain;
    private final Path copy;

    ConfigurationFile(Path nodesConf) {
        this.plain = withSuffix(nodesConf, ".stored");
        this.copy = withSuffix(plain, ".copy");
    }

    private static Path withSuffix(Path file, String suffix) {
        return file.resolveSibling(file.getFileName() + suffix);
    }

    Path path() {
        return plain;
    }

    /// {@return the content; empty if neither file exists}
    ///
    /// Throws `IllegalArgumentException` with the reason if neither is intact. No file has changed then.
    StoredConfiguration read() throws IOException {
        String plainText = text(plain);
        String copyText = text(copy);
        if (plainText == null && copyText == null) {
            return StoredConfiguration.EMPTY;
        }
        String verified = verified(copyText);
        if (verified != null) {
            StoredConfiguration saved = StoredConfiguration.parse(verified);
            if (verified.equals(plainText)) {
                return saved;
            }
            StoredConfiguration other = parsed(plainText);
            // An older release changes only the plain file. Damage does not change both the
            // version and an item, and leave a valid text.
            if (other != null
                    && other.version() > saved.version()
                    && !other.entries().equals(saved.entries())) {
                repair(copy, checksumLine(other.text()) + other.text(), false);
                return other;
            }
            boolean crashed =
                    other != null
                            && other.version() < saved.version()
                            && !other.entries().equals(saved.entries());
            repair(plain, verified, !crashed);
            return saved;
        }
        if (plainText == null) {
            throw new IllegalArgumentException("it is missing, and " + copy + " is damaged");
        }
        StoredConfiguration content = StoredConfiguration.parse(plainText);
        if (copyText != null && contradicts(copyText, plainText)) {
            throw new IllegalArgumentException(
                    "its checksum is wrong, and " + copy + " is damaged too");
        }
        repair(copy, checksumLine(plainText) + plainText, copyText != null);
        return content;
    }

    /// {@return whether neither the checksum nor the text of a damaged copy agree with the plain file} A copy without a checksum says nothing.
    private static boolean contradicts(String copyText, String plainText) {
        return CHECKSUM.matcher(copyText).lookingAt()
                && !copyText.startsWith(checksumLine(plainText))
                && !copyText.endsWith(plainText);
    }

    private static @Nullable String verified(@Nullable String copyText) {
        if (copyText == null || copyText.length() <= CHECKSUM_BYTES) {
            return null;
        }
        String text = copyText.substring(CHECKSUM_BYTES);
        return copyText.startsWith(checksumLine(text)) ? text : null;
    }

    private static @Nullable StoredConfiguration parsed(@Nullable String text) {
        try {
            return text == null ? null : StoredConfiguration.parse(text);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private static @Nullable String text(Path file) throws IOException {
        return Files.exists(file) ? TextFiles.read(file) : null;
    }

    private static String checksumLine(String text) {
        var checksum = new CRC32C();
        checksum.update(text.getBytes(ISO_8859_1));
        return "crc32c " + HexFormat.of().toHexDigits((int) checksum.getValue()) + "\n";
    }

    /// The node has the content, so it starts even if the disk is full.
    private static void repair(Path file, String text, boolean damaged) {
        try {
            if (damaged) {
                LOG.warn(
                        "stored configuration is damaged or missing, restoring it from its other copy file={}",
                        file);
                if (Files.exists(file)) {
                    Files.move(
                            file,
                            withSuffix(file, ".damaged"),
                            StandardCopyOption.REPLACE_EXISTING);
                }
            }
            TextFiles.replace(file, text);
        } catch (IOException e) {
            LOG.error(
                    "cannot write a copy of the stored configuration file={} reason=\"{}\"",
                    file,
                    e.getMessage());
        }
    }

    /// {@return a file that does not hold `expected`, or null} It changes nothing, so any thread may call it.
    @Nullable Path differing(StoredConfiguration expected) throws IOException {
        String text = expected.text();
        if (!text.equals(text(plain))) {
            return plain;
        }
        return text.equals(verified(text(copy))) ? null : copy;
    }

    /// Throws if the old content stays. Otherwise the node has the new content after a restart.
    void write(StoredConfiguration configuration) throws IOException {
        String text = configuration.text();
        TextFiles.replace(copy, checksumLine(text) + text);
        repair(plain, text, false);
    }
}
