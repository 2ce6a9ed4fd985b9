// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.aof.AofChecksum;
import dev.dunlin.formats.aof.AofFormatException;
import dev.dunlin.formats.aof.AofManifest;
import dev.dunlin.formats.aof.AofReader;
import dev.dunlin.formats.aof.AofVerifier;
import dev.dunlin.formats.aof.CommandBlock;
import dev.dunlin.formats.aof.FileSum;
import dev.dunlin.formats.aof.ManifestException;
import dev.dunlin.formats.aof.ManifestText;
import dev.dunlin.node.persistence.aof.HistoryTrack;
import dev.dunlin.node.persistence.aof.TimeTrack;
import dev.dunlin.node.replication.log.SnapshotCut;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// An input is a file of commands, or a manifest. Both are read with their checksums repaired. No command is run.
final class AofTarget implements FuzzTarget {
    private static final String SUM = "#SUM:";
    private static final String MANIFEST_SUM = "# checksum ";

    private final FileChannel file;

    /// @param whole whether the file is neither damaged nor cut off
    private record Reading(
            List<List<String>> commands,
            long validBytes,
            boolean whole,
            Optional<SnapshotCut> cut) {}

    AofTarget() throws IOException {
        file =
                FileChannel.open(
                        Files.createTempFile("dunlin-fuzz", ".aof"),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
    }

    @Override
    public List<byte[]> samples() throws IOException {
        List<byte[]> all = new ArrayList<>(Samples.ofRelease(".*(aof|manifest)"));
        String sum = SUM + "00000000:00000000\r\n";
        all.add(
                Samples.bytes(
                        "#REPL:"
                                + "a".repeat(40)
                                + ":7:0\r\n"
                                + Samples.requests("SET k v")
                                + "#SKIP:37\r\n#TIME:1800000000000\r\n"
                                + sum));
        all.add(
                Samples.bytes(
                        Samples.requests("MULTI", "INCR a", "DEL b", "EXEC")
                                + sum
                                + "#TS:1\r\n"
                                + Samples.requests("DEL a")));
        var first = AofManifest.EMPTY.withIncrement(AofManifest.EMPTY.nextIncrement("a b"));
        var base = first.nextBase("a", true).withSum(new FileSum(1, 2));
        all.add(
                ManifestText.format(
                        first.withIncrement(first.nextIncrement("a")).withBase(base, 1)));
        return all;
    }

    @Override
    public boolean run(byte[] input) throws IOException, ManifestException {
        try {
            verify(input, null);
        } catch (AofFormatException e) {
            assertThat(e.offset()).isBetween(0L, (long) input.length);
        }
        byte[] log = withSums(input);
        verify(log, FileSum.of(Arrays.copyOf(log, log.length / 2)));

        Reading reading = read(log, Math.max(1, log.length));
        assertThat(read(log, 1 + log.length % 50 + log.length / 16))
                .as("in short blocks")
                .isEqualTo(reading);
        // This is what a start and `check-aof --fix` keep.
        Reading kept =
                read(Arrays.copyOf(log, (int) reading.validBytes()), Math.max(1, log.length));
        assertThat(kept.whole()).as("the valid part is whole").isTrue();
        assertThat(kept.commands()).isEqualTo(reading.commands());
        return manifest(Samples.text(input)) || reading.whole();
    }

    private void verify(byte[] log, @Nullable FileSum expected) throws IOException {
        file.write(ByteBuffer.wrap(log), 0);
        var verifier = new AofVerifier(file, log.length, expected);
        while (verifier.next()) {}
    }

    private static byte[] withSums(byte[] input) {
        byte[] log = input.clone();
        byte[] line = new byte[AofChecksum.LINE_BYTES];
        String text = Samples.text(input);
        var checksum = new AofChecksum();
        for (int at = text.indexOf(SUM);
                at >= 0 && at + line.length <= log.length;
                at = text.indexOf(SUM, at + line.length)) {
            checksum.update(log, (int) checksum.bytes(), at - (int) checksum.bytes());
            checksum.nextLine(line);
            System.arraycopy(line, 0, log, at, line.length);
        }
        return log;
    }

    private static Reading read(byte[] log, int blockBytes) throws IOException {
        var history = new HistoryTrack();
        var times = new TimeTrack();
        AofReader.Annotations annotations =
                (offset, text) -> {
                    history.annotation(offset, text);
                    times.annotation(text);
                    return true;
                };
        var reader =
                new AofReader(
                        Channels.newChannel(new ByteArrayInputStream(log)),
                        0,
                        log.length,
                        annotations,
                        blockBytes);
        List<List<String>> commands = new ArrayList<>();
        try {
            for (CommandBlock block = reader.next(); block != null; block = reader.next()) {
                while (block.nextCommand()) {
                    commands.add(
                            IntStream.range(0, block.argumentCount())
                                    .mapToObj(block::copy)
                                    .map(Samples::text)
                                    .toList());
                }
                block.release();
            }
        } catch (AofFormatException e) {
            assertThat(e.offset()).isBetween(reader.validBytes(), (long) log.length);
            return new Reading(commands, reader.validBytes(), false, Optional.empty());
        } finally {
            reader.drop();
        }
        assertThat(reader.isCutOff()).as("is cut off").isEqualTo(reader.validBytes() != log.length);
        history.endFile(reader.validBytes());
        return new Reading(commands, reader.validBytes(), !reader.isCutOff(), history.cut(0));
    }

    private static boolean manifest(String input) throws ManifestException {
        String rest = input.substring(input.indexOf('\n') + 1);
        String text =
                input.startsWith(MANIFEST_SUM)
                        ? "%s%08x\n%s"
                                .formatted(
                                        MANIFEST_SUM,
                                        FileSum.of(Samples.bytes(rest)).crc32c(),
                                        rest)
                        : input;
        AofManifest manifest;
        try {
            manifest = ManifestText.parse(Samples.bytes(text));
        } catch (ManifestException _) {
            return false;
        }
        // A node writes a manifest again only if its files exist. The numbers end somewhere.
        if (manifest.nextIncrement("a").sequence() < Long.MAX_VALUE
                && manifest.toLoad().stream()
                        .allMatch(each -> each.name().getBytes(UTF_8).length <= 255)) {
            AofManifest next = manifest.withoutHistory().withIncrement(manifest.nextIncrement("a"));
            assertThat(ManifestText.parse(ManifestText.format(next))).isEqualTo(next);
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
