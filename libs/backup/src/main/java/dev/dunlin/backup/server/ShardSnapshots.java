// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.base.cluster.SlotSet;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/// A consistent set of snapshots, one for each shard: each key belongs to exactly one of them.
///
/// A slot that migrated between the starts of two snapshots could be missing from both. So all
/// snapshots start together, and are valid only if the slot owners before and after are the same. A
/// later migration does not change a snapshot.
public final class ShardSnapshots implements Closeable {
    /// What the servers are asked for.
    public enum Content {
        /// The data, sent while the snapshot is made. A busy node gives up if the reader stalls.
        DATA,
        /// The data, which each server first saves on its own disk.
        SAVED_DATA,
        DATA_AND_WRITES,

        /// Same as [#SAVED_DATA], for a follower of the change feed. A replica that needs a snapshot ends it.
        FOR_FOLLOWER
    }

    private final Resources links = new Resources();
    private List<Snapshot> snapshots = List.of();

    private ShardSnapshots() {}

    public static ShardSnapshots take(Servers servers, Content content, Progress progress)
            throws IOException {
        return take(servers, servers::shards, content, progress);
    }

    /// @param chosen finds the shards to take
    public static ShardSnapshots take(
            Servers servers,
            Servers.Attempt<List<Shard>> chosen,
            Content content,
            Progress progress)
            throws IOException {
        progress.begin("asking for snapshots", 0);
        Servers.Attempt<ShardSnapshots> attempt =
                () -> {
                    var clusterSnapshot = new ShardSnapshots();
                    try {
                        List<Shard> shards = chosen.run();
                        clusterSnapshot.snapshots =
                                Parallel.map(
                                        shards,
                                        shards.size(),
                                        shard ->
                                                new Snapshot(
                                                        shard,
                                                        clusterSnapshot.links.add(
                                                                servers.connect(shard.address())),
                                                        content));
                        servers.requireSame(shards, chosen.run());
                        return clusterSnapshot;
                    } catch (IOException e) {
                        clusterSnapshot.close();
                        throw e;
                    }
                };
        return servers.advisingOfThese(() -> servers.withRetries(progress, attempt));
    }

    public List<Snapshot> snapshots() {
        return snapshots;
    }

    /// {@return the slots that all snapshots have together}
    public SlotSet slots() {
        return snapshots.stream()
                .map(each -> each.shard().slots())
                .reduce(SlotSet.EMPTY, SlotSet::union);
    }

    /// {@return about how many keys all snapshots have}
    public long keys() {
        return snapshots.stream().mapToLong(Snapshot::keys).sum();
    }

    /// {@return how far the servers' clocks are ahead of this machine's, as the median}
    public long clockAheadMs() {
        return snapshots.stream()
                .mapToLong(Snapshot::clockAheadMs)
                .sorted()
                .skip(snapshots.size() / 2)
                .findFirst()
                .orElse(0);
    }

    @Override
    public void close() throws IOException {
        links.close();
    }
}
