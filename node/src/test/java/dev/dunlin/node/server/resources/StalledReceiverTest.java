// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica reads nothing of its full sync, while clients overwrite more data than the snapshot's 16 MB of buffer memory can hold.
@SystemTest
class StalledReceiverTest {
    private static final int KEYS = 400;
    private static final int VALUE_BYTES = 100_000;

    @TempDir private Path dir;

    @Test
    void givenAReplicaThatReadsNothing_whenAllDataChanges_thenWritesGoOnAndTheOldDataArrivesLater()
            throws Exception {
        try (var node =
                        ServerProcess.standalone(
                                ServerProcess.memory("64m", "64m"),
                                dir,
                                "--repl-diskless-sync-delay 0",
                                "--repl-timeout 600");
                var client = new RawConnection(node.port());
                var replica = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            String value = "v".repeat(VALUE_BYTES);
            for (int i = 0; i < KEYS; i++) {
                client.call("RPUSH", "queue", value);
            }
            client.call("SELECT", "1");
            for (int i = 0; i < KEYS; i++) {
                client.call("SET", "key" + i, value);
            }
            replica.setSoTimeout(60_000);
            replica.getOutputStream().write("REPLCONF capa eof\r\nPSYNC ? -1\r\n".getBytes(UTF_8));
            InputStream in = replica.getInputStream();
            HugeElementsTest.skipPast(in, '$');
            HugeElementsTest.skipPast(in, '\n');

            for (int i = 0; i < KEYS; i++) {
                assertThat(client.call("SET", "key" + i, "new")).isEqualTo("+OK");
            }
            node.ask("DEL", "queue");
            Await.until("the queue is dropped", () -> !node.info("lazyfreed_objects").equals("0"));
            long keptBytes = keptBytes(node);
            node.ask("CONFIG", "SET", "maxmemory", Long.toString(keptBytes));
            Await.until(
                    "a part of the queue on disk", () -> keptBytes(node) < keptBytes - 2_000_000);

            assertThat(oldValues(in)).isEqualTo(2 * KEYS);
        }
    }

    private static long keptBytes(ServerProcess node) {
        return Long.parseLong(node.info("mem_not_counted_for_evict"));
    }

    private static int oldValues(InputStream in) throws IOException {
        int count = 0;
        try (var reader = new RdbReader(RdbSource.of(in, Integer.MAX_VALUE), RdbLimits.DEFAULT)) {
            for (RdbRecord next = reader.next();
                    !(next instanceof RdbRecord.End);
                    next = reader.next()) {
                RdbValue value = next instanceof RdbRecord.Entry entry ? entry.value() : null;
                if (value instanceof RdbValue.StringBytes(byte[] bytes)
                        && bytes.length == VALUE_BYTES) {
                    count++;
                }
                while (value instanceof RdbValue.Collection queue && queue.next()) {
                    count++;
                }
            }
        }
        return count;
    }
}
