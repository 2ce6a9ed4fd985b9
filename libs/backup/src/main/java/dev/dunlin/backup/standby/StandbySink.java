// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.backup.feed.Change;
import dev.dunlin.backup.feed.Cursor;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.backup.feed.LossRules;
import dev.dunlin.backup.feed.ReceiptWrites;
import dev.dunlin.backup.feed.Sink;
import dev.dunlin.backup.feed.Write;
import dev.dunlin.backup.load.replay.ValueRebuild;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.server.Link;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.formats.rdb.ValueCommands;
import dev.dunlin.formats.replication.RequestLimit;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Sends each shard of a standby its writes, together with its position after them.
///
/// A shard takes a batch only at the position that the batch expects. So after a lost reply, a failover or a migration this sink fails,
/// and a new one continues from what the shards have stored.
///
/// Thread: the follower's.
final class StandbySink implements Sink {
    /// How often a shard without writes is told the time.
    private static final Duration IDLE_PERIOD = Duration.ofMillis(250);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

    /// Meanwhile the logs of the source are spooled. After that the follower starts over, and they may have a gap.
    private static final Duration RETRY_TIME_MAX = Duration.ofMinutes(30);

    /// The errors of a shard that has changed nothing, and may take the same batch later.
    private static final Set<String> RETRYABLE = Set.of("OOM", "MISCONF", "NOREPLICAS", "BUSY");

    /// A batch of this size is sent before the writes of another feed are added.
    private static final long FULL_BYTES = 1 << 20;

    /// What a batch may have beside its longest command: the writes of other feeds, short writes of the same feed, and the position.
    private static final long OTHER_BYTES = 2 * FULL_BYTES;

    private static final class Shard {
        final Link link;
        final SlotSet slots;

        /// A node of 2.0.0 does not. After its upgrade, it sees from the version that receipts are missing.
        final boolean takesReceipts;

        final List<byte[]> writes = new ArrayList<>();
        long writesBytes;
        RequestLimit limit = RequestLimit.LOWEST;
        String version;
        long sentNs = System.nanoTime() - IDLE_PERIOD.toNanos();

        Shard(ShardLink opened) throws IOException {
            link = opened.link();
            takesReceipts = link.info("memory").fields().containsKey("mem_receipts");
            slots = opened.report().state().owned();
            version = opened.report().feed().position().version();
        }
    }

    private final List<Shard> shards;
    private final Shard[] owners = new Shard[Slot.COUNT];
    private final Pairing pairing;
    private final String versionPrefix;
    private final Acceptance acceptance;
    private final Notices notices;
    private long batches;

    /// By feed, the slots that are kept and what was said about them. Their keys are counted only once.
    private final Map<String, Map.Entry<SlotSet, Advice>> refusals = new LinkedHashMap<>();

    /// @param versionPrefix differs from that of any other sink
    StandbySink(
            List<ShardLink> links,
            Pairing pairing,
            String versionPrefix,
            Acceptance acceptance,
            Notices notices)
            throws IOException {
        this.shards = ShardLink.each(links, Shard::new);
        this.pairing = pairing;
        this.versionPrefix = versionPrefix;
        this.acceptance = acceptance;
        this.notices = notices;
        shards.forEach(shard -> shard.slots.forEach(slot -> owners[slot] = shard));
    }

    @Override
    public boolean accepts(FeedState feed) {
        return feed.pairing().id().equals(pairing.id());
    }

    @Override
    public boolean takesReceipts() {
        return true;
    }

    @Override
    public void add(Change change) {
        for (Write write : change.writes()) {
            switch (write) {
                case Write.OnKeys(int database, int slot, List<byte[]> words) ->
                        add(owners[slot], database, words);
                case Write.OnSlots onSlots ->
                        shards.stream()
                                .filter(shard -> shard.slots.intersects(onSlots.slots()))
                                .forEach(shard -> add(shard, onSlots));
            }
        }
    }

    private static void add(Shard shard, Write.OnSlots write) {
        SlotSet slots = shard.slots.intersect(write.slots());
        List<byte[]> words = write.words();
        if (write.clears()) {
            int database = write.clearsAllDatabases() ? -1 : write.database();
            words = ValueCommands.words("STANDBY", "CLEAR", slots, database);
        } else if (ReceiptWrites.isMark(words)) {
            words = ReceiptWrites.within(write, slots);
        }
        add(shard, write.database(), words);
    }

    private static void add(Shard shard, int database, List<byte[]> words) {
        if (!shard.takesReceipts && ReceiptWrites.isMark(words)) {
            return;
        }
        shard.writes.add(Integer.toString(database).getBytes(US_ASCII));
        shard.writes.add(Integer.toString(words.size()).getBytes(US_ASCII));
        shard.writes.addAll(words);
        shard.writesBytes += RequestLimit.bytesOf(words);
    }

    @Override
    public boolean isFull() {
        return shards.stream().anyMatch(shard -> shard.writesBytes >= FULL_BYTES);
    }

    @Override
    public ValueRebuild.Limits requestLimits() throws IOException {
        Map<Shard, RequestLimit> limits = new HashMap<>();
        for (Shard shard : shards) {
            limits.put(shard, askLimit(shard).less(OTHER_BYTES));
        }
        return slot -> limits.getOrDefault(owners[slot], RequestLimit.UNKNOWN);
    }

    private static RequestLimit askLimit(Shard shard) throws IOException {
        shard.limit = shard.link.requestLimit(new byte[0]);
        return shard.limit;
    }

    /// The shard would close the connection without a reason. Its limit may have been raised since it was asked.
    private static void requireFit(Shard shard, List<byte[]> batch) throws IOException {
        long bytes = RequestLimit.bytesOf(batch);
        if (!shard.limit.allows(bytes) && !askLimit(shard).allows(bytes)) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the next writes of the source need a request of "
                            + bytes
                            + " bytes to "
                            + shard.link.address(),
                    shard.limit.advice());
        }
    }

    @Override
    public void flush(FeedRules rules, boolean marked) throws IOException {
        long nowNs = System.nanoTime();
        Map<Shard, List<byte[]>> sent = new LinkedHashMap<>();
        for (Shard shard : shards) {
            if (marked
                    || !shard.writes.isEmpty()
                    || nowNs - shard.sentNs >= IDLE_PERIOD.toNanos()) {
                List<byte[]> batch = batch(shard, rules);
                requireFit(shard, batch);
                shard.sentNs = nowNs;
                shard.link.send(batch);
                shard.link.flush();
                sent.put(shard, batch);
            }
        }
        for (var batch : sent.entrySet()) {
            awaitApplied(batch.getKey().link, batch.getValue());
        }
    }

    private List<byte[]> batch(Shard shard, FeedRules rules) {
        SlotSet complete = shard.slots.intersect(rules.complete());
        var position =
                new StandbyPosition(
                        versionPrefix
                                + "-"
                                + ++batches
                                + (shard.takesReceipts ? StandbyPosition.WITH_RECEIPTS : ""),
                        List.of(
                                new StandbyPosition.Part(
                                        shard.slots,
                                        rules.timeMs(complete),
                                        shard.slots.minus(complete),
                                        acceptance.addTo(
                                                Cursor.text(rules.cursors(shard.slots))))));
        List<byte[]> batch =
                ValueCommands.words(
                        "STANDBY",
                        "APPLY",
                        pairing.encode(),
                        shard.version,
                        shard.slots,
                        position.encode());
        batch.addAll(shard.writes);
        shard.writes.clear();
        shard.writesBytes = 0;
        shard.version = position.version();
        return batch;
    }

    private void awaitApplied(Link link, List<byte[]> batch) throws IOException {
        long beganNs = System.nanoTime();
        while (link.reply() instanceof Link.Refusal refusal) {
            BackupException error = link.error("the writes of the source", refusal);
            if (!RETRYABLE.contains(refusal.text().split(" ", 2)[0])
                    || System.nanoTime() - beganNs > RETRY_TIME_MAX.toNanos()) {
                throw error;
            }
            notices.warn(error);
            Parallel.pause(RETRY_PAUSE);
            link.send(batch);
            link.flush();
        }
    }

    @Override
    public void onReports(FeedRules rules, LossRules.Source source) {
        rules.onReports(source);
    }

    @Override
    public SlotSet replaceable(FeedRules rules, String feed, LossRules.Source source)
            throws IOException {
        LossRules.Verdict verdict = LossRules.judge(rules, feed, source);
        SlotSet lacking = verdict.lacking();
        if (lacking.isEmpty() || acceptance.covers(rules.newestTimeMs(lacking))) {
            refusals.remove(feed);
            return verdict.harmless().union(lacking);
        }
        var refusal = refusals.get(feed);
        if (refusal == null || !refusal.getKey().equals(lacking)) {
            String reason =
                    "the source may lack writes of the slots "
                            + lacking
                            + ", and no automatic failover explains that. The standby has "
                            + countKeys(lacking)
                            + " keys there, with the writes up to "
                            + Instant.ofEpochMilli(rules.newestTimeMs(lacking));
            refusal = Map.entry(lacking, keep(rules, lacking, reason));
            refusals.put(feed, refusal);
        }
        notices.warn(refusal.getValue());
        return verdict.harmless();
    }

    /// The logs cannot show every loss, so the number of keys is checked too.
    @Override
    public @Nullable Advice refusesCopy(FeedRules rules, SlotSet slots, long keys)
            throws IOException {
        if (acceptance.covers(rules.newestTimeMs(slots))) {
            return null;
        }
        long present = countKeys(slots.intersect(rules.everComplete()));
        return !PairRules.looksEmptied(keys, present, rules.wereReleased(slots))
                ? null
                : keep(
                        rules,
                        slots,
                        "the source has "
                                + keys
                                + " keys in the slots "
                                + slots
                                + ", and the standby has "
                                + present
                                + ". The source may have lost its data");
    }

    /// {@return what the operator must know}
    private Advice keep(FeedRules rules, SlotSet slots, String reason) {
        rules.keep(slots);
        return Advice.of(
                reason
                        + ". These slots keep their keys, and get no more writes."
                        + (acceptance.untilMs() < 0
                                ? ""
                                : " The loss that was accepted is an earlier one.")
                        + " Next: ",
                acceptance.advice(slots.toString(), rules.newestTimeMs(slots)));
    }

    private long countKeys(SlotSet slots) throws IOException {
        long keys = 0;
        for (Shard shard : shards) {
            keys += countKeys(shard.link, slots.intersect(shard.slots));
        }
        return keys;
    }

    static long countKeys(Link link, SlotSet slots) throws IOException {
        long keys = 0;
        for (int database :
                slots.isEmpty() ? Set.<Integer>of() : link.info().databases().keySet()) {
            link.call("SELECT", database);
            for (int slot = slots.next(0); slot >= 0; slot = slots.next(slot + 1)) {
                link.send(ValueCommands.words("CLUSTER", "COUNTKEYSINSLOT", slot));
            }
            link.flush();
            for (int i = 0; i < slots.count(); i++) {
                Object count = link.reply();
                if (count instanceof Link.Refusal refusal) {
                    throw link.error("CLUSTER COUNTKEYSINSLOT", refusal);
                }
                keys += Long.parseLong(count.toString());
            }
        }
        return keys;
    }
}
