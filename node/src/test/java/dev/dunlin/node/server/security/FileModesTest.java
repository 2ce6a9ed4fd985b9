// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.security;

import static dev.dunlin.node.server.TestNodes.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.persistence.aof.SystemDisk;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.FileModes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Other users of the machine cannot read what a node stores.
class FileModesTest {
    @TempDir private Path dir;

    @Test
    void givenNodesThatUseEveryKindOfFile_whenTheyHaveStopped_thenNothingIsOpenToOthers()
            throws Exception {
        Path homes = dir.resolve("new");
        try (Node member =
                        TestNodes.clustered(
                                homes.resolve("member"),
                                "appendonly yes",
                                "audit-logfile audit.log");
                Node primary =
                        TestNodes.ready(
                                homes.resolve("primary"),
                                "appendonly yes",
                                "aof-use-rdb-preamble no",
                                "repl-diskless-sync no");
                Node replica = TestNodes.ready(homes.resolve("replica"), "appendonly yes")) {
            assertThat(line(member, "CLUSTER ADDSLOTSRANGE 0 16383")).isEqualTo("+OK");
            assertThat(line(primary, "SET order 1")).isEqualTo("+OK");
            for (Node node : List.of(member, primary)) {
                assertThat(line(node, "SAVE")).isEqualTo("+OK");
                assertThat(line(node, "BGREWRITEAOF")).startsWith("+");
                TestNodes.awaitRewritten(node);
                assertThat(line(node, "SETASIDE SAVE by-hand")).isEqualTo("+OK");
                TestNodes.awaitInfo(node, "set_aside_in_progress", "0");
            }
            TestNodes.follow(replica, primary.port());
        }

        try (var files = Files.walk(homes)) {
            assertThat(files.map(file -> homes.relativize(file).toString()))
                    .contains("member/nodes.conf", "member/audit.log", "primary/dump.rdb")
                    .anyMatch(name -> name.matches("primary/.*base.aof"))
                    .anyMatch(name -> name.matches("replica/.*incr.aof"))
                    .anyMatch(name -> name.matches("primary/.*by-hand.*/dump.rdb"));
        }
        assertThat(FileModes.tooOpen(homes)).isEmpty();
    }

    @Test
    void givenAFileThatOthersMayRead_whenItIsOpenedAndCopied_thenOnlyTheCopyIsClosed()
            throws Exception {
        Path old = Files.writeString(dir.resolve("old"), "data");
        Files.setPosixFilePermissions(old, PosixFilePermissions.fromString("rw-r--r--"));
        var disk = new SystemDisk();

        disk.open(old, false).close();
        disk.copy(old, dir.resolve("copy"));

        assertThat(dir.resolve("copy")).hasContent("data");
        assertThat(FileModes.tooOpen(dir)).containsExactly("rw-r--r-- " + old);
    }
}
