// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.tracking;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyReadersTest {
    private static final int CLIENTS = 2000;

    private long visits;

    private final class Counted implements KeyReaders.Reader {
        final long number;
        boolean stopped;

        Counted(long number) {
            this.number = number;
        }

        @Override
        public long number() {
            visits++;
            return number;
        }

        @Override
        public boolean hasStopped() {
            visits++;
            return stopped;
        }
    }

    @Test
    void givenAKeyThatAllClientsRead_whenTheyReadAgainOrReconnect_thenFewOthersAreVisited() {
        var random = new Random(1);
        var readers = new KeyReaders<Counted>();
        List<Counted> live = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            live.add(new Counted(i));
        }
        Collections.shuffle(live, random);
        live.forEach(readers::add);

        for (int i = CLIENTS; i < 5 * CLIENTS; i++) {
            int at = random.nextInt(CLIENTS);
            live.set(at, new Counted(i)).stopped = true;
            readers.add(live.get(at));
            readers.add(live.get(random.nextInt(CLIENTS)));
        }

        assertThat(visits).isLessThan(9 * CLIENTS * 20);
        assertThat(readers.all())
                .doesNotHaveDuplicates()
                .containsAll(live)
                .hasSizeLessThan(CLIENTS * 13 / 10);
    }
}
