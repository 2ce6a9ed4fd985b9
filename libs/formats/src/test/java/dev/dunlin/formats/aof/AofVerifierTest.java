// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AofVerifierTest {
    @TempDir private Path dir;

    private final ByteArrayOutputStream file = new ByteArrayOutputStream();
    private final AofChecksum checksum = new AofChecksum();

    private void text(String text) {
        byte[] bytes = text.getBytes(ISO_8859_1);
        checksum.update(bytes, 0, bytes.length);
        file.writeBytes(bytes);
    }

    private void line() {
        var line = new byte[AofChecksum.LINE_BYTES];
        checksum.nextLine(line);
        file.writeBytes(line);
    }

    private void batch(String value) {
        text("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$" + value.length() + "\r\n" + value + "\r\n");
        line();
    }

    private FileSum verify(byte[] content, @Nullable FileSum expected) throws IOException {
        try (FileChannel channel = FileChannel.open(Files.write(dir.resolve("aof"), content))) {
            return AofVerifier.verify(channel, expected).sum();
        }
    }

    @Test
    void givenAKnownText_whenItsLineIsWritten_thenItHasTheDocumentedForm() {
        text("123456789");
        line();

        assertThat(file.toString(ISO_8859_1)).isEqualTo("123456789#SUM:00000009:e3069283\r\n");
    }

    @Test
    void givenAnyFlippedBitBeforeTheLastLine_whenVerified_thenItsBatchIsNamed() throws Exception {
        batch("first");
        int second = file.size();
        batch("a value of twenty-odd bytes");
        for (int bit = 0; bit < 8 * (file.size() - AofChecksum.LINE_BYTES); bit++) {
            byte[] content = file.toByteArray();
            int at = bit / 8;
            content[at] ^= (byte) (1 << bit % 8);

            assertThatThrownBy(() -> verify(content, null))
                    .isInstanceOfSatisfying(
                            AofFormatException.class,
                            e ->
                                    assertThat(e.offset())
                                            .isIn(at < second ? 0L : second, (long) second));
        }
    }

    @Test
    void givenAFileThatEndsAnywhere_whenVerified_thenOnlyAKnownSizeMakesThatDamage()
            throws Exception {
        batch("first");
        batch("second");
        for (int bytes = 0; bytes < file.size(); bytes++) {
            byte[] content = Arrays.copyOf(file.toByteArray(), bytes);

            assertThat(verify(content, null)).isEqualTo(FileSum.of(content));
            assertThatThrownBy(() -> verify(content, checksum.sum()))
                    .hasMessageContaining("it ends at byte " + bytes);
        }
    }

    @Test
    void givenALineAcrossTwoBlocks_whenVerified_thenItIsFound() throws Exception {
        for (int before = -AofChecksum.LINE_BYTES - 1; before <= 1; before++) {
            var content = new byte[AofVerifier.BLOCK_BYTES + before + AofChecksum.LINE_BYTES];
            var sum = new AofChecksum();
            sum.update(content, 0, content.length - AofChecksum.LINE_BYTES);
            var line = new byte[AofChecksum.LINE_BYTES];
            sum.nextLine(line);
            System.arraycopy(line, 0, content, content.length - line.length, line.length);

            assertThat(verify(content, sum.sum())).isEqualTo(FileSum.of(content));
            content[7] = 1;
            assertThatThrownBy(() -> verify(content, null)).hasMessageContaining("mismatch");
        }
    }

    @Test
    void givenAValueThatImitatesALine_whenVerified_thenItIsData() throws Exception {
        batch("first");
        text("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$24\r\n");
        text("#SUM:%08x:00000000\r\n\r\n".formatted(file.size()));
        line();

        assertThat(verify(file.toByteArray(), null)).isEqualTo(checksum.sum());
    }

    @Test
    void givenBytesThatWereAddedOrRemoved_whenVerified_thenTheirBatchIsNamed() throws Exception {
        batch("first");
        long second = file.size();
        String value = "v".repeat(200);
        batch(value);
        batch("last");
        String text = file.toString(ISO_8859_1);
        String command = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$200\r\n" + value + "\r\n";
        for (String instead : List.of("", command + command, command.replace(value, "v"))) {
            byte[] content = text.replace(command, instead).getBytes(ISO_8859_1);

            assertThatThrownBy(() -> verify(content, null))
                    .isInstanceOfSatisfying(
                            AofFormatException.class,
                            e -> assertThat(e.offset()).isEqualTo(second));
        }
    }

    @Test
    void givenAPowerLoss_whenZerosBeginAnywhereInTheLastWrite_thenThatIsNoDamage()
            throws Exception {
        batch("first");
        int second = file.size();
        batch("second");
        for (int from = second; from < file.size(); from++) {
            byte[] content = file.toByteArray();
            Arrays.fill(content, from, content.length, (byte) 0);

            assertThat(verify(content, null)).isEqualTo(FileSum.of(content));
        }
    }

    /// Redis writes no lines, and an interrupted write has none either.
    @Test
    void givenAValueWithALineOfAnotherFile_whenNoLineFollows_thenItIsData() throws Exception {
        batch("first");
        text("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$28\r\n\r\n#SUM:00000009:e3069283\r\nab\r\n");
        for (int missing = 0; missing < 4; missing++) {
            byte[] content = Arrays.copyOf(file.toByteArray(), file.size() - missing);

            assertThat(verify(content, null)).isEqualTo(FileSum.of(content));
        }
    }

    @Test
    void givenAFileWithoutLines_whenItDiffersFromItsSum_thenItIsDamaged() throws Exception {
        text("REDIS0011 and more");
        FileSum written = checksum.sum();
        text(" that was appended");
        byte[] content = file.toByteArray();
        assertThat(verify(content, written)).isEqualTo(checksum.sum());

        content[3] ^= 4;
        assertThatThrownBy(() -> verify(content, written))
                .hasMessage("checksum mismatch between bytes 0 and 18");
    }

    @Test
    void givenAnyFlippedBitInAManifest_whenParsed_thenItIsRefusedOrNamesTheSameFiles()
            throws Exception {
        AofManifest manifest =
                AofManifest.EMPTY
                        .withBase(
                                new AofManifest.AofFile(
                                        "a.1.base.rdb", 1, new FileSum(9, -2), ByteRange.NONE),
                                0)
                        .withIncrement(new AofManifest.AofFile("a.1.incr.aof", 1));
        byte[] text = ManifestText.format(manifest);
        assertThat(ManifestText.parse(text)).isEqualTo(manifest);
        AofManifest unchecked = manifest.withSum(manifest.toLoad().getFirst(), null);
        int refused = 0;
        for (int bit = 0; bit < 8 * text.length; bit++) {
            byte[] damaged = text.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            try {
                assertThat(ManifestText.parse(damaged)).isEqualTo(unchecked);
            } catch (ManifestException _) {
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(7 * text.length);
    }
}
