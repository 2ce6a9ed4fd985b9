// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.nemesis.FileDamage.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FileDamageTest {
    private static final Path FILE = Path.of("file");

    @TempDir Path dir;

    @Test
    void givenADirectory_whenDamagesAreChosen_thenEveryFileGetsEveryKind() throws IOException {
        Files.createDirectory(dir.resolve("appendonlydir"));
        List<String> files =
                List.of("nodes.conf", "appendonlydir/a.1.incr.aof", "appendonlydir/unheard-of");
        for (String file : files) {
            Files.write(dir.resolve(file), ones(10));
        }
        Files.write(dir.resolve("nodes.conf.damaged"), ones(10));
        var random = new SplittableRandom(1);

        assertThat(
                        Stream.generate(() -> FileDamage.choose(dir, random))
                                .limit(300)
                                .map(damage -> List.of(damage.file(), damage.kind()))
                                .distinct())
                .hasSize(files.size() * Kind.values().length);
    }

    @Test
    void givenAFile_whenABitIsFlipped_thenNothingElseChanges() throws IOException {
        byte[] expected = ones(10_000);
        expected[5000] = 9;

        assertThat(damaged(Kind.FLIPPED_BIT, 0.5)).hasBinaryContent(expected);
    }

    @Test
    void givenAFile_whenTruncated_thenItsBeginningStays() throws IOException {
        assertThat(damaged(Kind.TRUNCATED, 0.25)).hasBinaryContent(ones(2500));
    }

    @Test
    void givenAFile_whenItsLastBlockIsZeroed_thenItKeepsItsSize() throws IOException {
        assertThat(damaged(Kind.ZEROED_BLOCK, 0.9))
                .hasBinaryContent(Arrays.copyOf(ones(8192), 10_000));
    }

    @Test
    void givenAFile_whenItGoesMissing_thenItIsDeleted() throws IOException {
        assertThat(damaged(Kind.MISSING, 0)).doesNotExist();
    }

    @Test
    void givenAnIncrement_whenItsTailIsChosen_thenOnlyTheLastWritesAreLost() throws IOException {
        Files.write(dir.resolve(FILE), ones(10_000));
        Path increment = Files.write(dir.resolve("a.1.incr.aof"), ones(10_000));

        FileDamage.chooseTail(dir, new SplittableRandom(1)).apply();

        assertThat(Files.size(increment)).isBetween(8000L, 9800L);
    }

    @ParameterizedTest
    @EnumSource
    void givenAFileThatTheNodeHasDeleted_whenDamaged_thenThereIsNoEffect(Kind kind) {
        assertThat(new FileDamage(dir, FILE, kind, 0.5, 3).apply()).isFalse();
        assertThat(dir).isEmptyDirectory();
    }

    private Path damaged(Kind kind, double place) throws IOException {
        Path file = Files.write(dir.resolve(FILE), ones(10_000));
        assertThat(new FileDamage(dir, FILE, kind, place, 3).apply()).isTrue();
        return file;
    }

    private static byte[] ones(int count) {
        byte[] bytes = new byte[count];
        Arrays.fill(bytes, (byte) 1);
        return bytes;
    }
}
