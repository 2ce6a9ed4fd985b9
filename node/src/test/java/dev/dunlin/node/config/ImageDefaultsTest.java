// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImageDefaultsTest {
    @TempDir private Path volume;

    private Settings start(String... arguments) throws Exception {
        var words = new ArrayList<>(List.of(arguments));
        words.addAll(List.of("--dir", volume.toString()));
        CommandLine line = CommandLine.parse(words, InputStream.nullInputStream());
        ImageDefaults.apply(line, false);
        return line.each().getLast();
    }

    private boolean logsWrites(String... arguments) throws Exception {
        return start(arguments).get(Directives.APPEND_ONLY);
    }

    private String configuration() throws Exception {
        return Files.writeString(volume.resolve("redis.conf"), "maxmemory 1gb\n").toString();
    }

    @Test
    void givenANewVolume_whenStartedAgainAndAgain_thenItKeepsItsAppendOnlyFile() throws Exception {
        Files.createDirectory(volume.resolve("lost+found"));
        assertThat(logsWrites()).isTrue();

        Files.createFile(volume.resolve("dump.rdb"));

        assertThat(logsWrites()).isTrue();
        assertThat(logsWrites("--save", "")).isTrue();
        assertThat(logsWrites(configuration())).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dump.rdb", "appendonlydir", "appendonly.aof", "nodes.conf"})
    void givenAnOldVolume_whenStarted_thenItKeepsItsPersistence(String file) throws Exception {
        Files.createFile(volume.resolve(file));

        assertThat(logsWrites()).isFalse();
        assertThat(logsWrites("--appendonly", "yes")).isTrue();
    }

    @Test
    void givenSeveralNodes_whenOneHasADump_thenTheVolumeIsOld() throws Exception {
        Files.createFile(Files.createDirectory(volume.resolve("node-6379")).resolve("dump.rdb"));

        assertThat(logsWrites("--nodes", "2")).isFalse();
        assertThat(logsWrites("--nodes", "2", "--port", "7001")).isTrue();
    }

    @Test
    void givenTheUsersChoice_whenStartedOnANewVolume_thenItHolds() throws Exception {
        assertThat(logsWrites("--appendonly", "no")).isFalse();
        assertThat(logsWrites("--save", "")).isFalse();
        assertThat(logsWrites(configuration())).isFalse();

        assertThat(start("--save", "").get(Directives.RDB_DEL_SYNC_FILES)).isTrue();
        assertThat(start(configuration()).get(Directives.RDB_DEL_SYNC_FILES)).isFalse();
        assertThat(volume.resolve(ImageDefaults.MARKER)).doesNotExist();
    }

    @Test
    void givenAStartWithoutTheFile_whenTheOptionIsDropped_thenTheStaleFileIsNotLoaded()
            throws Exception {
        assertThat(logsWrites()).isTrue();
        Files.createDirectory(volume.resolve("appendonlydir"));

        assertThat(logsWrites("--appendonly", "no")).isFalse();

        assertThat(logsWrites()).isFalse();
    }

    @Test
    void givenADirectoryThatCannotBeWritten_whenStarted_thenItHasNoAppendOnlyFile()
            throws Exception {
        volume = Files.createFile(volume.resolve("file")).resolve("data");

        assertThat(logsWrites()).isFalse();
    }
}
