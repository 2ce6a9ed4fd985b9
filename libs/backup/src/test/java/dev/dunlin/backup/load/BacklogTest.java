// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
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
    private static List<String> take(Backlog backlog, int count) throws IOException {
        return backlog.take(count).stream().map(name -> new String(name, ISO_8859_1)).toList();
    }

    @Test
    void givenMoreNamesThanMemoryHolds_whenTakenMeanwhile_thenAllComeInOrder(@TempDir Path temp)
            throws IOException {
        List<String> names = IntStream.range(0, 40_000).mapToObj(i -> "\0\u00ff" + i).toList();
        List<String> taken = new ArrayList<>();
        try (var queue = new KeyQueue(temp, KeyQueue.FILE_BYTES_MAX)) {
            var backlog = new Backlog(SlotSet.ALL, queue);
            for (int i = 0; i < names.size(); i++) {
                backlog.changed(names.get(i));
                if (i % 1000 == 999) {
                    taken.addAll(take(backlog, 300));
                }
            }
            assertThat(backlog.size()).isEqualTo(names.size() - taken.size());
            while (backlog.size() > 0) {
                taken.addAll(take(backlog, 512));
            }
        }

        assertThat(taken).isEqualTo(names);
    }

    @Test
    void givenAHotKey_whenItChangesAgainAfterItWasTaken_thenItWaitsOnceEachTime(@TempDir Path temp)
            throws IOException {
        try (var queue = new KeyQueue(temp, 0)) {
            var backlog = new Backlog(SlotSet.ALL, queue);
            for (int round = 0; round < 2; round++) {
                for (int i = 0; i < 20_000; i++) {
                    backlog.changed("hot");
                }

                assertThat(take(backlog, 9)).containsExactly("hot");
            }
            assertThat(backlog.gap()).isEmpty();
        }
    }

    @Test
    void givenAFullBacklog_whenMoreKeysChange_thenItStopsGrowingAndAsksForAScan(@TempDir Path temp)
            throws IOException {
        try (var queue = new KeyQueue(temp, 0)) {
            var backlog = new Backlog(SlotSet.ALL, queue);
            for (int i = 0; i < 20_000; i++) {
                backlog.changed("key" + i);
            }

            assertThat(backlog.size()).isLessThan(11_000);
            assertThat(backlog.gap().orElseThrow()).contains("full");
            backlog.clear();
            backlog.changed("later");
            assertThat(backlog.gap()).isEmpty();
            assertThat(take(backlog, 9)).containsExactly("later");
        }
    }
}
