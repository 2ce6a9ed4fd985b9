// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.backup.load.replay.ValueRebuild;
import dev.dunlin.backup.load.write.TemporaryKeys;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.ScratchFile;
import dev.dunlin.backup.run.Task;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.server.ShardSnapshots;
import dev.dunlin.backup.server.Snapshot;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.base.receipt.ReceiptRules;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.formats.rdb.ValueCommands;
import dev.dunlin.formats.replication.RequestLimit;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A snapshot of one shard, from which stale slots are copied. It is downloaded and checked before any key is deleted.
///
/// Thread: the follower's. The download and the reading have threads of their own.
final class StaleSlotCopy implements Closeable {
    private static final int WHOLE_STREAM_BYTES_MAX = 64 << 20;

    /// @param keys how many each slot has
    /// @param refusals by slot, why one of its keys cannot be sent
    @SuppressWarnings("ArrayRecordComponent") // It is not compared.
    private record Download(
            LogPosition position,
            int[] keys,
            Map<Integer, BackupException> refusals,
            ReceiptFields receipts) {}

    /// What the auxiliary fields say about receipts.
    private static final class ReceiptFields {
        long createdByMs;
        OptionalLong horizonMs = OptionalLong.empty();
        boolean any;

        void accept(RdbRecord record) {
            if (record instanceof RdbRecord.Aux(String name, String value)) {
                switch (name) {
                    case "ctime" -> createdByMs = (Long.parseLong(value) + 1) * 1000;
                    case Receipt.HORIZON_FIELD ->
                            horizonMs = OptionalLong.of(Long.parseLong(value));
                    case Receipt.FIELD -> any = true;
                    default -> {}
                }
            }
        }
    }

    private final HostPort address;
    private final ScratchFile file;
    private final Task<Download> download;
    private final ValueRebuild.@Nullable Limits limits;
    private final Notices notices;
    private final BlockingQueue<List<Write>> chunks = new ArrayBlockingQueue<>(4);
    private @Nullable Task<Boolean> reading;

    /// Used by the download, and then by the reading.
    private long bytes;

    /// @param limits see [Sink#requestLimits]
    StaleSlotCopy(
            Servers servers,
            HostPort address,
            ScratchSpace scratch,
            ValueRebuild.@Nullable Limits limits,
            Notices notices)
            throws IOException {
        this.limits = limits;
        this.address = address;
        this.notices = notices;
        file = scratch.newFile();
        download = new Task<>(() -> download(servers));
    }

    private Download download(Servers servers) throws IOException {
        try (Link link = servers.connect(address)) {
            var snapshot =
                    new Snapshot(
                            new Shard(address, "", SlotSet.ALL),
                            link,
                            ShardSnapshots.Content.FOR_FOLLOWER);
            var receipts = new ReceiptFields();
            int[] keys =
                    snapshot.copy(
                            (piece, index, count) -> {
                                file.write(bytes, piece, index, count);
                                bytes += count;
                            },
                            new Progress(_ -> {}).phase(),
                            false,
                            receipts::accept);
            return new Download(
                    snapshot.position(),
                    keys,
                    limits == null ? Map.of() : findRefusals(),
                    receipts);
        }
    }

    private Map<Integer, BackupException> findRefusals() throws IOException {
        Map<Integer, BackupException> refusals = new TreeMap<>();
        ValueRebuild values = rebuild(_ -> {}, () -> {});
        try (RdbReader reader = open()) {
            for (RdbRecord record = reader.next();
                    !(record instanceof RdbRecord.End);
                    record = reader.next()) {
                if (record instanceof RdbRecord.Entry entry) {
                    try {
                        values.write(entry, reader);
                    } catch (BackupException e) {
                        refusals.putIfAbsent(Slot.ofKey(entry.key()), e);
                    }
                }
            }
        }
        return refusals;
    }

    private ValueRebuild rebuild(ValueCommands.Sink sink, Runnable onInexact) {
        return new ValueRebuild(
                sink,
                address.toString(),
                _ -> true,
                limits == null ? _ -> RequestLimit.UNKNOWN : limits,
                WHOLE_STREAM_BYTES_MAX,
                onInexact);
    }

    private RdbReader open() throws IOException {
        var reader =
                new RdbReader(
                        RdbSource.of(file.read(0, bytes), bytes),
                        new RdbLimits(RdbLimits.STRING_BYTES_MAX, Integer.MAX_VALUE, true, false));
        reader.keepPayloads(ValueRebuild.PAYLOAD_BYTES_MAX);
        return reader;
    }

    /// {@return the slots that have a key which the sink cannot take}
    SlotSet refusedSlots() throws IOException {
        var slots = SlotSet.builder();
        download.result().refusals().keySet().forEach(slots::add);
        return slots.build();
    }

    /// {@return what the operator must know if some of these slots are among the [#refusedSlots], or null}
    @Nullable Advice refusal(SlotSet slots) throws IOException {
        SlotSet refused = slots.intersect(refusedSlots());
        BackupException first = download.result().refusals().get(refused.next(0));
        return first == null
                ? null
                : Advice.of(
                        "the slots " + refused + " are not copied, because ",
                        first.what(),
                        ". Next: ",
                        first.advice());
    }

    /// {@return where in the log the snapshot was taken; null until it is downloaded} Throws if that has failed.
    @Nullable LogPosition position() throws IOException {
        return download.isDone() ? download.result().position() : null;
    }

    long keysIn(SlotSet slots) throws IOException {
        int[] keys = download.result().keys();
        return IntStream.range(0, Slot.COUNT)
                .filter(slots::contains)
                .mapToLong(each -> keys[each])
                .sum();
    }

    /// {@return the Unix time up to which requests may have run without a receipt in the snapshot}
    long horizonMs() throws IOException {
        ReceiptFields fields = download.result().receipts();
        return fields.horizonMs.orElse(ReceiptRules.horizonWithoutReceipts(fields.createdByMs));
    }

    /// Begins to turn the keys of these slots into writes.
    ///
    /// @param onChunk called by the reading thread
    void read(SlotSet slots, boolean withReceipts, Runnable onChunk) throws IOException {
        boolean readsReceipts = withReceipts && download.result().receipts().any;
        reading =
                new Task<>(() -> {
                    var out =
                            new CopyChunks(
                                    limits == null ? null : new TemporaryKeys(),
                                    chunk -> pass(chunk, onChunk));
                    if (readsReceipts) {
                        readReceipts(slots, out);
                    }
                    readAll(slots, out);
                    return true;
                });
    }

    /// {@return the next writes, or null if none are ready}
    @Nullable List<Write> poll() {
        return chunks.poll();
    }

    /// {@return whether [#poll] has returned all writes} Throws if the file cannot be read.
    boolean isRead() throws IOException {
        return reading != null && reading.isDone() && reading.result() && chunks.isEmpty();
    }

    /// They come before the keys. Otherwise a standby that is promoted during the copy could run a write again.
    private void readReceipts(SlotSet slots, CopyChunks out) throws IOException {
        try (RdbReader reader = open()) {
            for (RdbRecord record = reader.next();
                    !(record instanceof RdbRecord.End);
                    record = reader.next()) {
                if (record instanceof RdbRecord.Aux(String name, String value)
                        && name.equals(Receipt.FIELD)) {
                    for (Write write : ReceiptWrites.copy(value, slots)) {
                        out.addWhole(write);
                    }
                }
            }
        }
    }

    private void readAll(SlotSet slots, CopyChunks out) throws IOException {
        ValueRebuild values =
                rebuild(
                        command -> out.addPiece(ValueCommands.arrays(command)),
                        () ->
                                notices.repeated(
                                        "warning: a stream of more than 64 MiB, or of more than one request of the standby, is copied without the pending entries whose ids XSETID has left above its last id"));
        try (RdbReader reader = open()) {
            for (RdbRecord record = reader.next();
                    !(record instanceof RdbRecord.End);
                    record = reader.next()) {
                if (record instanceof RdbRecord.Function(byte[] source)) {
                    out.addWhole(
                            new Write.OnSlots(
                                    0,
                                    slots,
                                    ValueCommands.words("FUNCTION", "LOAD", "REPLACE", source)));
                } else if (record instanceof RdbRecord.Entry entry
                        && slots.contains(Slot.ofKey(entry.key()))) {
                    out.beginKey(entry.db(), Slot.ofKey(entry.key()));
                    values.write(entry, reader);
                    out.endKey(entry.key(), entry.expireAtMs());
                }
            }
        }
        out.pass();
    }

    private void pass(List<Write> chunk, Runnable onChunk) throws IOException {
        try {
            chunks.put(chunk);
        } catch (InterruptedException _) {
            throw Parallel.interrupted();
        }
        onChunk.run();
    }

    @Override
    public void close() throws IOException {
        download.close();
        if (reading != null) {
            reading.close();
        }
        file.close();
    }
}
