// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.live;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.follow.Backlog;
import dev.dunlin.backup.follow.Counters;
import dev.dunlin.backup.follow.NameSet;
import dev.dunlin.backup.follow.RoundRules;
import dev.dunlin.backup.load.scan.CounterReader;
import dev.dunlin.backup.load.scan.KeyScan;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.server.TrackingLink;
import dev.dunlin.backup.source.BudgetedLink;
import dev.dunlin.backup.source.DumpSizes;
import dev.dunlin.backup.source.ReadBudget;
import dev.dunlin.base.cluster.Info;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/// The connections to one primary of a source: one announces its changes, and one reads. It is of no use once the first has broken.
///
/// Thread: one at a time.
public final class TrackedShard implements RoundRules.Source, Closeable {
    private final Servers source;
    private final ReadBudget budget;
    private final Shard shard;
    private final Resources open = new Resources();
    private final CounterReader counters = new CounterReader();
    private final DumpSizes replies = new DumpSizes();
    private final Backlog backlog;
    private final TrackingLink tracking;
    private Link link;
    private KeyScan keys;

    public TrackedShard(
            Servers source, ReadBudget budget, Shard shard, Path scratch, Progress progress)
            throws IOException {
        this.source = source;
        this.budget = budget;
        this.shard = shard;
        try {
            backlog = open.add(new Backlog(shard.slots(), NameSet.Storage.in(scratch)));
            Link announcing = open.add(source.connect(shard.address()));
            FollowRules.requirePrimary(shard, announcing.info());
            tracking = open.add(TrackingLink.start(announcing, backlog, progress));
            link = source.connect(shard.address());
            keys = scanOver(link);
        } catch (IOException e) {
            open.close();
            throw e;
        }
    }

    private KeyScan scanOver(Link reading) throws IOException {
        BudgetedLink limited = budget.limit(reading);
        limited.checkRoomForTracking();
        return new KeyScan(limited, replies);
    }

    public Shard shard() {
        return shard;
    }

    Backlog backlog() {
        return backlog;
    }

    public KeyScan keys() {
        return keys;
    }

    @Override
    public Counters counters() throws IOException {
        // The server may have closed an idle connection.
        if (!link.isAlive()) {
            link = source.connect(shard.address());
            keys = scanOver(link);
        }
        Counters now = counters.read(link);
        FollowRules.requirePrimary(shard, now.info());
        return now;
    }

    @Override
    public String epoch() throws IOException {
        return Info.parse(link.call("CLUSTER", "INFO").toString())
                .getOrDefault("cluster_my_epoch", "");
    }

    @Override
    public void scan(int database, RoundRules.Pages pages) throws IOException {
        keys.forEachBatch(
                database,
                names ->
                        pages.accept(
                                names.stream().map(name -> new String(name, ISO_8859_1)).toList()));
    }

    @Override
    public void drain() throws IOException {
        tracking.drain();
    }

    @Override
    public void close() throws IOException {
        link.close();
        open.close();
    }
}
