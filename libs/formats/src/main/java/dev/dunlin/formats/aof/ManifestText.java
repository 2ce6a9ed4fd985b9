// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.aof.AofManifest.AofFile;
import dev.dunlin.formats.codec.ConfigWords;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The manifest as text, a line for each file: `file appendonly.aof.1.incr.aof seq 1 type i`.
///
/// A file that is not written any more has its [FileSum] in two more fields: `bytes 1024 crc32c 1a2b3c4d`. Such a manifest begins with
/// `# checksum <crc32c of the other lines>`. Redis ignores all three. Without that line the two fields do not count, so confirming an edit
/// deletes it. The fields `redis-start` and `redis-end` count in any case.
///
/// Reading is as strict as in Redis, except for a NUL in a name and a sequence number that overflows.
/// If only one of the two accepted a manifest, its owner could not switch to the other.
public final class ManifestText {
    private static final String INVALID = "Invalid AOF manifest file format";

    /// Longest line, its end included.
    private static final int LINE_BYTES_MAX = 1024;

    /// Longest manifest that is read at all; a line takes about 50 bytes.
    public static final int FILE_BYTES_MAX = 16 << 20;

    private static final int WORDS_MIN = 6;
    private static final String CHECKSUM = "# checksum ";

    private ManifestText() {}

    /// {@return whether another server has written a manifest} Redis rewrites it when it stops, without our fields.
    public static boolean isForeign(byte[] bytes) {
        return !new String(bytes, ISO_8859_1).contains(" crc32c ");
    }

    /// {@return the manifest without its checksum line} A node then records the sizes and checksums that the files have.
    public static byte[] withoutChecksum(byte[] bytes) {
        String text = new String(bytes, ISO_8859_1);
        return text.startsWith(CHECKSUM)
                ? text.substring(text.indexOf('\n') + 1).getBytes(ISO_8859_1)
                : bytes;
    }

    /// {@return the bytes of the file}
    public static byte[] format(AofManifest manifest) {
        var text = new StringBuilder();
        if (manifest.base() != null) {
            line(text, manifest.base(), 'b');
        }
        manifest.history().forEach(file -> line(text, file, 'h'));
        manifest.increments().forEach(file -> line(text, file, 'i'));
        if (manifest.toLoad().stream().anyMatch(file -> file.sum() != null)) {
            text.insert(0, checksumLine(text.toString()));
        }
        return text.toString().getBytes(ISO_8859_1);
    }

    private static String checksumLine(String rest) {
        int crc = FileSum.of(rest.getBytes(ISO_8859_1)).crc32c();
        return CHECKSUM + HexFormat.of().toHexDigits(crc) + "\n";
    }

    private static void line(StringBuilder text, AofFile file, char type) {
        text.append("file ")
                .append(quoted(file.name()))
                .append(" seq ")
                .append(file.sequence())
                .append(" type ")
                .append(type);
        if (file.sum() instanceof FileSum(long bytes, int crc)) {
            text.append(" bytes ").append(bytes);
            text.append(" crc32c ").append(HexFormat.of().toHexDigits(crc));
        }
        if (!file.redisBytes().isEmpty()) {
            text.append(" redis-start ").append(file.redisBytes().start());
            text.append(" redis-end ").append(file.redisBytes().end());
        }
        text.append('\n');
    }

    private static String quoted(String name) {
        boolean plain =
                !name.isEmpty()
                        && name.chars()
                                .allMatch(c ->
                                        c > ' ' && c < 0x7F && c != '"' && c != '\\' && c != '\'');
        return plain ? name : ConfigWords.quote(name);
    }

    /// Reads a manifest.
    ///
    /// @throws ManifestException in all cases in which Redis refuses to start, and when its checksum does not match
    public static AofManifest parse(byte[] bytes) throws ManifestException {
        return new Reading(new String(bytes, ISO_8859_1)).read();
    }

    /// Parses one text.
    private static final class Reading {
        private final String text;
        private @Nullable AofFile base;
        private final List<AofFile> history = new ArrayList<>();
        private final List<AofFile> increments = new ArrayList<>();
        private int number;
        private String line = "";

        Reading(String text) {
            this.text = text;
        }

        AofManifest read() throws ManifestException {
            if (text.isEmpty()) {
                throw new ManifestException(0, "", "Found an empty AOF manifest");
            }
            if (text.startsWith(CHECKSUM)
                    && !text.startsWith(checksumLine(text.substring(text.indexOf('\n') + 1)))) {
                throw new ManifestException(
                        0,
                        "",
                        "The AOF manifest does not match its checksum; if you have edited it, confirm that with dunlin-node check-aof --accept-edit");
            }
            int at = 0;
            while (at < text.length()) {
                number++;
                int end = text.indexOf('\n', at);
                if (text.charAt(at) == '#' && end >= 0 && end - at < LINE_BYTES_MAX) {
                    at = end + 1;
                    continue;
                }
                if (end < 0 || end - at >= LINE_BYTES_MAX) {
                    line = text.substring(at, Math.min(text.length(), at + LINE_BYTES_MAX));
                    throw wrong("The AOF manifest file contains too long line");
                }
                line = text.substring(at, end).strip();
                take();
                at = end + 1;
            }
            return new AofManifest(base, history, increments);
        }

        private void take() throws ManifestException {
            List<String> words = words();
            if (words.size() < WORDS_MIN || words.size() % 2 != 0) {
                throw wrong(INVALID);
            }
            String name = "";
            long sequence = 0;
            String type = "";
            long bytes = 0;
            long redisStart = 0;
            long redisEnd = 0;
            String crc = "";
            for (int i = 0; i < words.size(); i += 2) {
                String value = words.get(i + 1);
                switch (words.get(i).toLowerCase(Locale.ROOT)) {
                    case "file" -> {
                        name = value;
                        if (name.indexOf('/') >= 0 || name.indexOf('\\') >= 0) {
                            throw wrong("File can't be a path, just a filename");
                        }
                    }
                    case "seq" -> sequence = leadingNumber(value);
                    case "type" -> type = value;
                    case "bytes" -> bytes = leadingNumber(value);
                    case "crc32c" -> crc = value;
                    case "redis-start" -> redisStart = leadingNumber(value);
                    case "redis-end" -> redisEnd = leadingNumber(value);
                    default -> {
                        // Later versions have more fields, which do not
                        // change what the files are for.
                    }
                }
            }
            if (name.isEmpty() || sequence == 0 || type.isEmpty()) {
                throw wrong(INVALID);
            }
            if (name.indexOf(0) >= 0 || sequence == Long.MAX_VALUE) {
                // No file has such a name, and no file could follow such a number.
                throw wrong(INVALID);
            }
            FileSum sum =
                    text.startsWith(CHECKSUM) && crc.matches("[0-9a-f]{8}")
                            ? new FileSum(bytes, HexFormat.fromHexDigits(crc))
                            : null;
            ByteRange redisBytes =
                    redisStart < redisEnd ? new ByteRange(redisStart, redisEnd) : ByteRange.NONE;
            add(new AofFile(name, sequence, sum, redisBytes), type.charAt(0));
        }

        private void add(AofFile file, char type) throws ManifestException {
            switch (type) {
                case 'b' -> {
                    if (base != null) {
                        throw wrong("Found duplicate base file information");
                    }
                    base = file;
                }
                case 'h' -> history.add(file);
                case 'i' -> {
                    if (!increments.isEmpty()
                            && file.sequence() <= increments.getLast().sequence()) {
                        throw wrong("Found a non-monotonic sequence number");
                    }
                    increments.add(file);
                }
                default -> throw wrong("Unknown AOF file type");
            }
        }

        private List<String> words() throws ManifestException {
            try {
                Optional<List<String>> words = ConfigWords.split(line);
                if (words.isPresent()) {
                    return words.get();
                }
            } catch (IllegalArgumentException noText) {
                // The line is not UTF-8, so it cannot contain the name of one of our files.
            }
            throw wrong(INVALID);
        }

        /// Parses a number like C does: up to the first character that is not a digit, and at most the largest long.
        private static long leadingNumber(String word) {
            long number = 0;
            for (int i = 0; i < word.length() && Character.isDigit(word.charAt(i)); i++) {
                int digit = Character.digit(word.charAt(i), 10);
                number =
                        number > (Long.MAX_VALUE - digit) / 10
                                ? Long.MAX_VALUE
                                : 10 * number + digit;
            }
            return number;
        }

        private ManifestException wrong(String reason) {
            return new ManifestException(number, line, reason);
        }
    }
}
