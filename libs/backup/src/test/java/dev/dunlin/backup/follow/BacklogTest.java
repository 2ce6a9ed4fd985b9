// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BacklogTest {
    private static List<String> take(Backlog backlog) throws IOException {
        List<String> names = new ArrayList<>();
        try (Backlog.Changes changes = backlog.take()) {
            assertThat(changes.overflowed()).isFalse();
            changes.names().forEachBatch(300, names::addAll);
        }
        return names;
    }

    @Test
    void givenMoreNamesThanMemoryHolds_whenTheyChangeAgain_thenEachWaitsOnceForEachRound(
            @TempDir Path temp) throws IOException {
        List<String> names = IntStream.range(0, 25_000).mapToObj(i -> "\0\u00ff" + i).toList();
        try (var backlog = new Backlog(SlotSet.ALL, NameSet.Storage.in(temp))) {
            for (int round = 0; round < 2; round++) {
                for (int i = 0; i < 3 * names.size(); i++) {
                    backlog.changed(names.get(i % names.size()));
                }

                assertThat(backlog.mayHave(names.getLast())).isTrue();
                assertThat(backlog.mayHave("other")).isFalse();
                assertThat(take(backlog)).isEqualTo(names);
            }
        }
    }

    @Test
    void givenAFullBacklog_whenMoreKeysChange_thenItStopsGrowingAndSaysSo(@TempDir Path temp)
            throws IOException {
        try (var backlog = new Backlog(SlotSet.ALL, new NameSet.Storage(temp, 1000, 1000))) {
            for (int i = 0; i < 2000; i++) {
                backlog.changed("key" + i);
            }

            assertThat(backlog.size()).isLessThan(200);
            assertThat(backlog.mayHave("key1999")).isTrue();
            try (Backlog.Changes changes = backlog.take()) {
                assertThat(changes.overflowed()).isTrue();
            }
            backlog.changed("later");
            assertThat(take(backlog)).containsExactly("later");
        }
    }
}
