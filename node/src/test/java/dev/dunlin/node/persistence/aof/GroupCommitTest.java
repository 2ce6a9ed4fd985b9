// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.PriorityQueue;
import org.junit.jupiter.api.Test;

class GroupCommitTest {
    private static final long SYNC_NS = 200_000;
    private static final int WRITE_BYTES = 100;
    private static final int SYNCS = 500;

    private final GroupCommit group = new GroupCommit();

    /// When the next writes arrive.
    private final PriorityQueue<Long> arrivalsNs = new PriorityQueue<>();

    private long nowNs;
    private long waitedNs;

    @Test
    void givenClientsThatReturnWithinASync_whenTheyWrite_thenNearlyAllShareEachSync() {
        for (long client = 0; client < 16; client++) {
            arrivalsNs.add(client * SYNC_NS / 8);
        }
        int writes = 0;

        for (int i = 0; i < SYNCS; i++) {
            int answered = sync();
            writes += answered;
            for (int client = 0; client < answered; client++) {
                arrivalsNs.add(nowNs + SYNC_NS / 2 + client * SYNC_NS / 40);
            }
        }

        assertThat(writes / SYNCS).isGreaterThanOrEqualTo(13);
    }

    @Test
    void givenWritesAtAFixedRate_whenTheyAreSynced_thenMostWaitsAreShort() {
        for (long write = 0; write < 20 * SYNCS; write++) {
            arrivalsNs.add(write * SYNC_NS / 5);
        }

        for (int i = 0; i < SYNCS; i++) {
            sync();
        }

        assertThat(waitedNs / SYNCS).isLessThan(SYNC_NS * 2 / 5);
    }

    @Test
    void givenALoneClient_whenItWritesEqualValues_thenItNeverWaits() {
        for (int i = 0; i < SYNCS; i++) {
            arrivalsNs.add(nowNs + SYNC_NS / 2);
            sync();
        }

        assertThat(waitedNs).isZero();
    }

    @Test
    void givenClientsInTwoHalves_whenSynced_thenTheNextSyncWaitsForBoth() {
        assertThat(group.isWorthWaiting(0)).isFalse();

        group.synced(100, 100, 1_000_000);

        assertThat(group.isWorthWaiting(100)).isTrue();
        assertThat(group.isWorthWaiting(190)).isFalse();
        assertThat(group.patienceNs()).isEqualTo(1_000_000);
    }

    @Test
    void givenOneClientIsLeft_whenSynced_thenNobodyIsWaitedForAnyMoreSoon() {
        group.synced(5000, 5000, 1_000_000);
        int syncs = 0;
        while (group.isWorthWaiting(50)) {
            group.synced(50, 0, 1_000_000);
            syncs++;
        }
        assertThat(syncs).isBetween(1, 60);
        group.synced(50, 0, 100_000_000);
        assertThat(group.patienceNs()).isLessThanOrEqualTo(2_000_000);
    }

    /// Collects writes as the writer does, and syncs them. {@return their number}
    private int sync() {
        nowNs = Math.max(nowNs, arrivalsNs.element());
        long startNs = nowNs;
        long deadlineNs = nowNs + group.patienceNs();
        int writes = take();
        while (nowNs < deadlineNs && group.isWorthWaiting((long) writes * WRITE_BYTES)) {
            nowNs = arrivalsNs.isEmpty() ? deadlineNs : Math.min(deadlineNs, arrivalsNs.element());
            writes += take();
        }
        waitedNs += nowNs - startNs;
        nowNs += SYNC_NS;
        long meanwhile = arrivalsNs.stream().filter(atNs -> atNs <= nowNs).count();
        group.synced((long) writes * WRITE_BYTES, meanwhile * WRITE_BYTES, SYNC_NS);
        return writes;
    }

    private int take() {
        int writes = 0;
        while (!arrivalsNs.isEmpty() && arrivalsNs.element() <= nowNs) {
            arrivalsNs.remove();
            writes++;
        }
        return writes;
    }
}
