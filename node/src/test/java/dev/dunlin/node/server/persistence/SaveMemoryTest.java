// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A BGSAVE on a full node, whose data is deleted and replaced before the save has written any.
@SystemTest
class SaveMemoryTest {
    private static final String FILL =
            "EVAL \"for i = 1, 300 do redis.call('SETRANGE', i, 100000, 'x') end\" 0\r\n";

    @TempDir private Path dir;

    private ServerProcess start() throws IOException {
        return ServerProcess.standalone(
                List.of("-Xmx64m", "-XX:MaxDirectMemorySize=32m"), dir, "--maxmemory 40mb");
    }

    /// The change in the other database makes the snapshot check its memory before the batch ends.
    private static void saveAndReplace(ServerProcess node) {
        try (var c = new RawConnection(node.port())) {
            c.send("SELECT 1\r\nSET k old\r\nSELECT 0\r\n" + FILL).skipReplies(4);
            c.send("BGSAVE\r\nFLUSHDB\r\n" + FILL + "SELECT 1\r\nSET k new\r\n").skipReplies(5);
        }
        Await.until("the save ends", () -> node.info("rdb_bgsave_in_progress").equals("0"));
    }

    @Test
    void givenNoSavePoints_whenItLacksMemory_thenItFailsAndTheOldFileStays() throws IOException {
        try (var node = start()) {
            node.ask("CONFIG", "SET", "save", "");
            node.ask("SAVE");
            byte[] old = Files.readAllBytes(node.home().resolve("dump.rdb"));

            saveAndReplace(node);

            assertThat(node.info("rdb_last_bgsave_status")).isEqualTo("err");
            assertThat(node.home().resolve("dump.rdb")).hasBinaryContent(old);
            assertThat(node.log()).contains("deleted_bytes=").doesNotContain("faster disk");
            assertThat(node.ask("SET", "k", "v")).isEqualTo("+OK");
        }
    }

    @Test
    void givenSavePoints_whenItLacksMemory_thenTheLogTellsOfTheLaterMoment() throws IOException {
        try (var node = start()) {
            node.ask("CONFIG", "SET", "save", "3600 1");

            saveAndReplace(node);

            assertThat(node.info("rdb_last_bgsave_status")).isEqualTo("ok");
            assertThat(node.log()).contains("not as it was when the save began");
        }
    }
}
