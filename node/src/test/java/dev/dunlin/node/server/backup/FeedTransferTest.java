// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.node.server.LosslessCluster;
import dev.dunlin.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A follower copies migrated slots again, unless the mark that takes them names their handover.
class FeedTransferTest {
    private static final SlotSet SLOTS = SlotSet.parse("5000-5100");

    /// {@return the states of the feed in a node's append-only files}
    private static List<FeedState> marks(Path home) throws IOException {
        List<FeedState> marks = new ArrayList<>();
        try (Stream<Path> files = Files.walk(home.resolve("appendonlydir"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".aof")).sorted().toList()) {
                Files.readAllLines(file, ISO_8859_1).stream()
                        .flatMap(line -> Stream.ofNullable(FeedMarks.textOf(FeedMarks.STATE, line)))
                        .map(FeedState::parse)
                        .forEach(marks::add);
            }
        }
        return marks;
    }

    @Test
    void givenLosslessMode_whenSlotsWithoutKeysMigrate_thenTheTargetTakesThemWithTheHandover(
            @TempDir Path dir) throws Exception {
        try (var cluster = new LosslessCluster(dir, "always")) {
            cluster.form();
            cluster.keepSlowReplicas();
            cluster.run(List.of(0), "CHANGEFEED", "ON");

            // A migration gives up if a busy disk is slow.
            Await.until(
                    "the slots have migrated",
                    () -> {
                        cluster.ask(
                                0,
                                "CLUSTER",
                                "MIGRATESLOTS",
                                "SLOTSRANGE",
                                "5000",
                                "5100",
                                "NODE",
                                cluster.id(1));
                        return cluster.ask(0, "CLUSTER", "GETSLOTMIGRATIONS").contains("success");
                    });
            cluster.run(List.of(1), "SET", LosslessCluster.TAG, "1");
            for (int node : List.of(0, 1)) {
                Await.until(
                        "the migration has left nothing",
                        () -> cluster.ask(node, "CHANGEFEED", "STATE").contains("migrating=false"));
            }
            cluster.stop(1);

            assertThat(
                            marks(cluster.home(1)).stream()
                                    .filter(mark -> mark.owned().containsAll(SLOTS))
                                    .findFirst())
                    .map(FeedState::handedOver)
                    .contains(SLOTS);
        }
    }
}
