// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.scan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.follow.Counters;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.FakeServer;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.source.ReadBudget;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.secrets.NodeLogin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourceScanTest {
    private static final int SHARDS = SourceScan.SHARDS_AT_ONCE + 1;

    private final List<FakeServer> shards = new CopyOnWriteArrayList<>();
    private volatile boolean tokenExpired;

    @Test
    void givenATokenThatExpiresDuringTheScan_whenShardsWaitForTheirTurn_thenAllAreScanned(
            @TempDir Path temp) throws IOException {
        try (var open = new Resources()) {
            for (int i = 0; i < SHARDS; i++) {
                int own = i;
                shards.add(open.add(new FakeServer(null, command -> reply(own, command))));
            }
            var source =
                    new Servers(
                            List.of(shards.getFirst().address().toString()),
                            new NodeLogin("", "token", null, null),
                            Duration.ZERO);

            SourceScan scan =
                    SourceScan.download(
                            open.add(source),
                            new ReadBudget(_ -> {}, false),
                            temp,
                            open,
                            new Progress(_ -> {}));

            assertThat(tokenExpired).isTrue();
            assertThat(scan.inputs()).hasSize(SHARDS);
        }
    }

    @Test
    void givenASwapBetweenTwoRequests_whenCountersAreRead_thenTheDatabasesAreNoOlderThanTheCalls()
            throws IOException {
        var swaps = new AtomicInteger();
        try (var server =
                        new FakeServer(
                                null,
                                command ->
                                        command.getFirst().equals("INFO")
                                                ? bulk(
                                                        "db%1$d:keys=1,\r\ncmdstat_swapdb:calls=%1$d,\r\n"
                                                                .formatted(swaps.incrementAndGet()))
                                                : "+OK\r\n");
                var source =
                        new Servers(
                                List.of(server.address().toString()),
                                new NodeLogin("", "token", null, null),
                                Duration.ZERO);
                Link link = source.connect(server.address())) {
            Counters counters = new CounterReader().read(link);

            assertThat(counters.databases().getLast())
                    .isGreaterThan((int) counters.calls("swapdb"));
        }
    }

    private String reply(int own, List<String> command) {
        return switch (command.getFirst()) {
            case "AUTH" -> tokenExpired ? "-WRONGPASS expired\r\n" : "+OK\r\n";
            case "INFO" -> bulk("cluster_enabled:1\r\n");
            case "CLUSTER" ->
                    bulk(command.getLast().equals("INFO") ? "cluster_state:ok" : nodes(own));
            case "SCAN" -> {
                tokenExpired = true;
                yield "*2\r\n" + bulk("0") + "*0\r\n";
            }
            default -> "-ERR unknown command\r\n";
        };
    }

    private String nodes(int own) {
        var lines = new StringBuilder();
        for (int i = 0; i < SHARDS; i++) {
            lines.append(
                    "%040d %s@1 %smaster - 0 0 1 connected %d-%d\n"
                            .formatted(
                                    i + 1,
                                    shards.get(i).address(),
                                    i == own ? "myself," : "",
                                    i * Slot.COUNT / SHARDS,
                                    (i + 1) * Slot.COUNT / SHARDS - 1));
        }
        return lines.toString();
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }
}
