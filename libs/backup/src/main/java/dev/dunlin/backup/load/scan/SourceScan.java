// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.scan;

import dev.dunlin.backup.follow.Counters;
import dev.dunlin.backup.load.model.LoadLosses;
import dev.dunlin.backup.load.replay.PayloadSpool;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.source.DumpSizes;
import dev.dunlin.backup.source.ReadBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// One scan of all primaries of a source that forbids replication.
///
/// @param inputs one for each shard
/// @param losses what the source has changed meanwhile
public record SourceScan(List<PayloadSpool> inputs, LoadLosses losses) {
    public static final int SHARDS_AT_ONCE = 8;

    private record Part(
            Shard shard, Link link, CounterReader reader, Counters before, PayloadSpool spool) {}

    /// {@return the scan, once all keys are on disk} It logs in at all shards first, because a password may be a token that soon expires.
    public static SourceScan download(
            Servers source, ReadBudget budget, Path scratch, Resources open, Progress progress)
            throws IOException {
        List<Shard> shards = source.withRetries(progress, source::shards);
        List<Part> parts = new ArrayList<>();
        try (var links = new Resources()) {
            for (Shard shard : shards) {
                var reader = new CounterReader();
                Counters before = source.ask(shard.address(), reader::read);
                ScanRules.requireScannable(shard.address().toString(), before.info());
                Link link = links.add(source.connect(shard.address()));
                parts.add(
                        new Part(
                                shard,
                                link,
                                reader,
                                before,
                                open.add(new PayloadSpool(shard, scratch))));
            }
            progress.begin(
                    "scanning", parts.stream().mapToLong(part -> part.before.info().keys()).sum());
            Parallel.map(parts, SHARDS_AT_ONCE, part -> download(part, source, budget, progress));
        }
        source.redial(progress::note);
        // The keys of a slot that has moved may have been missed on both sides.
        source.requireUnchanged(shards);
        var losses = new LoadLosses();
        for (Part part : parts) {
            String server = part.shard.address().toString();
            Counters after = source.ask(part.shard.address(), part.reader::read);
            ScanRules.verdict(part.before, after).addTo(losses, server);
            ScanRules.silentChanges(part.before, after).forEach(kind -> losses.add(kind, server));
        }
        return new SourceScan(parts.stream().map(Part::spool).toList(), losses);
    }

    private static byte[] download(Part part, Servers source, ReadBudget budget, Progress progress)
            throws IOException {
        // The server may have closed an idle connection.
        try (Link link = part.link.isAlive() ? part.link : source.connect(part.shard.address())) {
            return part.spool.fill(rdb ->
                    new KeyScan(budget.limit(link), new DumpSizes())
                            .dumpAll(part.before, rdb, progress));
        }
    }
}
