// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs one story of replication on a node and a real server, with either as the other's replica.
abstract class ReplicationContract {
    static final long SEED = Seeds.LONG_RUN;

    @TempDir private Path folder;

    @AutoClose NodeAndRedis both;
    RespConnection ours;
    RespConnection theirs;

    @BeforeEach
    void start() throws Exception {
        both = NodeAndRedis.start(folder);
        ours = both.ours;
        theirs = both.theirs;
    }

    /// Writes to the primary, makes the other server its replica, and compares them.
    abstract void replicate(RespConnection primary) throws IOException;

    @Test
    void givenANode_whenRedisReplicatesIt_thenBothHoldTheSame() throws IOException {
        replicate(ours);
    }

    @Test
    void givenRedis_whenANodeReplicatesIt_thenBothHoldTheSame() throws IOException {
        replicate(theirs);
    }

    /// Copies a key with DUMP and RESTORE, and compares the digests.
    static void copy(String key, RespConnection from, RespConnection to) throws IOException {
        from.call("PERSIST", key);
        String payload = from.call("DUMP", key).string();
        assertThat(to.call("RESTORE", key, "0", payload, "REPLACE").text()).isEqualTo("OK");
        assertThat(to.call("DEBUG", "DIGEST-VALUE", key))
                .as("-Dseed=%d", SEED)
                .isEqualTo(from.call("DEBUG", "DIGEST-VALUE", key));
    }
}
