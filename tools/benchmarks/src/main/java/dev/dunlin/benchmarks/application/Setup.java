// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.application;

import dev.dunlin.benchmarks.server.Cluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// What is deployed, what happens to it under load, and which parts of the run are reported. Each primary has a replica.
enum Setup {
    CLUSTER("3+3 nodes share two cores with the generator", 3, 30, 120, 180),
    COLD("3+3 nodes on two cores; nothing waits for their warm-up", 3, 30, 120, 180),
    OWN_CORE("a primary has one core; its replica shares the other with the generator", 1, 10, 30),
    PROMOTION("a replica has one core, and takes over after 30 s", 1, 30, 40, 50),
    RESTART(
            "3+3 nodes on two cores; from 30 s on, one restarts every 10 s or when the one before is warm, a primary after a failover",
            3,
            30,
            90,
            120),
    TLS("3+3 nodes on two cores; clients use TLS and an ACL user", 3, 30, 120, 180),
    LOSSLESS(
            "3+3 nodes on two cores with appendfsync always; the peers get WAITAOF 1 1 0 with each write",
            3,
            30,
            120,
            180),
    IDLE("3+3 nodes without requests; all servers run at the same time", 3, 30, 60),
    WARM("a primary and its replica after 300,000 requests; the servers take turns", 1, 15),
    WARM_TLS(
            "a primary and its replica after 300,000 requests with TLS and an ACL user; the servers take turns",
            1,
            15);

    private static final int FIRST_CHANGE_SECONDS = 30;
    private static final int RESTART_SECONDS = 10;

    interface Action {
        void run(Cluster cluster) throws IOException, InterruptedException;
    }

    /// Something that happens to the cluster, so many seconds after the first request.
    record Change(int atSeconds, Action action) {}

    final String description;
    final int shards;

    /// Where each reported window ends.
    @SuppressWarnings("ImmutableEnumChecker") // From List.of.
    final List<Integer> windowEndsSeconds;

    Setup(String description, int shards, Integer... windowEndsSeconds) {
        this.description = description;
        this.shards = shards;
        this.windowEndsSeconds = List.of(windowEndsSeconds);
    }

    boolean hasTls() {
        return this == TLS || this == WARM_TLS;
    }

    /// {@return whether [Turns] measures it} Otherwise [Trial] does.
    boolean hasTurns() {
        return this == WARM || this == WARM_TLS;
    }

    List<Change> changes() {
        List<Change> changes = new ArrayList<>();
        if (this == PROMOTION) {
            changes.add(new Change(FIRST_CHANGE_SECONDS, cluster -> cluster.failOver(0)));
        }
        for (int i = 0; this == RESTART && i < shards; i++) {
            int shard = i;
            int atSeconds = FIRST_CHANGE_SECONDS + 2 * shard * RESTART_SECONDS;
            changes.add(new Change(atSeconds, cluster -> cluster.restartReplica(shard)));
            changes.add(
                    new Change(
                            atSeconds + RESTART_SECONDS,
                            cluster -> {
                                cluster.failOver(shard);
                                cluster.restartReplica(shard);
                            }));
        }
        return changes;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
