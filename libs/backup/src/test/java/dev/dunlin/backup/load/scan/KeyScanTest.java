// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.load.live.TrackedShard;
import dev.dunlin.backup.load.replay.PayloadSpool;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.FakeServer;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.source.ReadBudget;
import dev.dunlin.base.secrets.NodeLogin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Scans a server that has a maxmemory of 1,000 MiB, and one large key.
class KeyScanTest {
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private volatile boolean evicts = true;
    private volatile long usedMib = 900;
    private volatile long countedMib = 20;
    private final AtomicInteger dumps = new AtomicInteger();

    @Test
    void givenSamplesThatMissMostOfALargeKey_whenScanned_thenItIsNotDumped(@TempDir Path temp) {
        countedMib = 300;

        assertThatThrownBy(() -> scan(temp)).hasMessageContaining("takes 300 MiB");
        assertThat(dumps).hasValue(0);
    }

    @Test
    void givenEvictionsAfterTheLastDump_whenScanned_thenTheyAreReported(@TempDir Path temp)
            throws IOException {
        scan(temp);

        assertThat(warnings).singleElement().asString().contains("is evicting keys");
    }

    @Test
    void givenAFullServer_whenALargeKeyIsDumped_thenTheRiskIsNamedFirst(@TempDir Path temp)
            throws IOException {
        usedMib = 1000;

        scan(temp);

        assertThat(warnings).first().asString().contains("has no room for");
    }

    @Test
    void givenAKeyWithASmallReply_whenMemoryGetsScarce_thenItIsCopiedAgainUnlessItHasGrown(
            @TempDir Path temp) throws IOException {
        evicts = false;
        try (var open = new Resources()) {
            TrackedShard shard = track(open, temp);
            PayloadSpool spool = open.add(new PayloadSpool(shard.shard(), temp));
            PayloadSpool.Filler<long[]> copy =
                    file -> shard.keys().dump(List.of(0), List.of(KeyScan.bytes("big")), file);
            spool.fill(copy);
            usedMib = 990;
            shard.keys().takeBusyTime();

            spool.fill(copy);
            countedMib = 30;
            assertThatThrownBy(() -> spool.fill(copy)).hasMessageContaining("takes 30 MiB");
            assertThat(dumps).hasValue(2);
        }
    }

    @Test
    void givenLessFreeMemoryThanASubscriberMayTake_whenTrackingBegins_thenThatIsSaid(
            @TempDir Path temp) throws IOException {
        try (var open = new Resources()) {
            track(open, temp);
            assertThat(warnings).isEmpty();
            usedMib = 970;
            track(open, temp);
            assertThat(warnings).singleElement().asString().contains("suspended");
        }
    }

    private TrackedShard track(Resources open, Path temp) throws IOException {
        Servers source = open.add(source(open));
        return open.add(
                new TrackedShard(
                        source,
                        new ReadBudget(warnings::add, false),
                        source.shards().getFirst(),
                        temp,
                        new Progress(_ -> {})));
    }

    private Servers source(Resources open) throws IOException {
        FakeServer server = open.add(new FakeServer(null, this::reply));
        return new Servers(
                List.of(server.address().toString()),
                new NodeLogin("", "token", null, null),
                Duration.ZERO);
    }

    private void scan(Path temp) throws IOException {
        try (var open = new Resources()) {
            SourceScan.download(
                    open.add(source(open)),
                    new ReadBudget(warnings::add, false),
                    temp,
                    open,
                    new Progress(_ -> {}));
        }
    }

    private String reply(List<String> command) {
        return switch (command.getFirst()) {
            case "AUTH", "CLIENT", "SUBSCRIBE" -> "+OK\r\n";
            case "PING" -> "+PONG\r\n";
            case "INFO" ->
                    bulk(
                            "role:master\r\ndb0:keys=1,\r\nmaxmemory:%d\r\nused_memory:%d\r\nevicted_keys:%d\r\n"
                                    .formatted(
                                            1000 << 20, usedMib << 20, evicts ? dumps.get() : 0));
            case "SCAN" -> "*2\r\n" + bulk("0") + "*1\r\n" + bulk("big");
            case "MEMORY" ->
                    ":" + ((command.getLast().equals("0") ? countedMib : 20) << 20) + "\r\n";
            case "DUMP" -> {
                dumps.incrementAndGet();
                yield bulk("small");
            }
            case "PEXPIRETIME" -> ":-2\r\n";
            default -> "-ERR unknown command\r\n";
        };
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }
}
