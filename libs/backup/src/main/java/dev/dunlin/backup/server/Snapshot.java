// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.BlockInput;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.formats.replication.ProtocolViolation;
import dev.dunlin.formats.replication.RdbTransferParser;
import dev.dunlin.formats.replication.SnapshotSink;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The data of one shard at one moment, as a replica gets it, and then its writes.
///
/// Thread: one reader; another thread may acknowledge.
public final class Snapshot {
    private static final Pattern FULL_SYNC = Pattern.compile("FULLRESYNC (\\w+) (\\d{1,18})");

    /// The reader takes long strings in pieces only from a source that names its length.
    private static final long BYTES_MAX = 1L << 50;

    private final Shard shard;
    private final Link link;
    private final Map<Integer, Long> databases;
    private final long clockAheadMs;
    private final LogPosition position;
    private boolean ofRedis;

    /// Whether the source is a standby, and the reader cannot learn from its log which slots are incomplete.
    private final boolean checksPosition;

    /// Returns when the server has begun the snapshot.
    public Snapshot(Shard shard, Link link, ShardSnapshots.Content content) throws IOException {
        this.shard = shard;
        this.link = link;
        ServerInfo before = link.info();
        clockAheadMs = before.clockAheadOfMs(System.currentTimeMillis());
        SlotSet held = SlotHold.of(before.fields()).slots().intersect(shard.slots());
        if (!held.isEmpty()) {
            throw Servers.unsettled(
                    "the slots "
                            + held
                            + " wait for "
                            + commandName(
                                    SlotHold.isOfRestore(before.fields())
                                            ? "restore"
                                            : "recover --from"));
        }
        databases = before.databases();
        checksPosition =
                content != ShardSnapshots.Content.FOR_FOLLOWER
                        && FeedStatus.of(before.fields()).role() == Pairing.Role.STANDBY;
        boolean withWrites = content == ShardSnapshots.Content.DATA_AND_WRITES;
        Matcher answer = FULL_SYNC.matcher(request(content));
        if (!answer.matches()) {
            throw link.notRedis();
        }
        position = new LogPosition(answer.group(1), Long.parseLong(answer.group(2)));
        if (!withWrites && position.offset() < before.offset()) {
            throw Servers.unsettled(
                    shard.address()
                            + " offers an older snapshot, which it is making for a replica");
        }
    }

    /// {@return the reply to PSYNC}
    private String request(ShardSnapshots.Content content) throws IOException {
        boolean withWrites = content == ShardSnapshots.Content.DATA_AND_WRITES;
        boolean streamed = withWrites || content == ShardSnapshots.Content.DATA;
        try {
            if (streamed) {
                link.call("REPLCONF", "capa", "eof");
            }
            ofRedis = LogLink.announce(link, content == ShardSnapshots.Content.FOR_FOLLOWER);
            if (!withWrites) {
                link.attempt("REPLCONF", "rdb-only", 1);
            }
            return link.call("PSYNC", "?", -1).toString();
        } catch (BackupException e) {
            if (!streamed || e.mayPass()) {
                throw e;
            }
            throw new BackupException(
                    e.kind(),
                    String.valueOf(e.getMessage()),
                    Advice.of(
                            e.advice(),
                            "; from a hosted service that forbids replication, import with --scan"));
        }
    }

    public Shard shard() {
        return shard;
    }

    long keys() {
        return databases.values().stream().mapToLong(Long::longValue).sum();
    }

    /// {@return how many keys each database had just before the snapshot}
    public Map<Integer, Long> databases() {
        return databases;
    }

    long clockAheadMs() {
        return clockAheadMs;
    }

    /// {@return where in the replication stream the snapshot was taken}
    public LogPosition position() {
        return position;
    }

    /// Passes the RDB file to `out`. It is read on the way, so that what cannot be restored is not
    /// taken for a backup.
    ///
    /// @param phase counts keys
    /// @param newerVersions see [RdbLimits]
    /// @return how many keys it has in each slot; none outside the shard's own
    public int[] copy(BlockInput.Tap out, Progress.Phase phase, boolean newerVersions)
            throws IOException {
        return copy(out, phase, newerVersions, _ -> {});
    }

    /// Same, and shows each record to `onRecord`, which must not read the value of a key.
    public int[] copy(
            BlockInput.Tap out,
            Progress.Phase phase,
            boolean newerVersions,
            Consumer<RdbRecord> onRecord)
            throws IOException {
        InputStream file =
                BlockInput.tapped(
                        new Transfer(),
                        (bytes, index, count) -> {
                            out.accept(bytes, index, count);
                            phase.bytes().add(count);
                        });
        var reader =
                new RdbReader(
                        RdbSource.of(file, BYTES_MAX),
                        new RdbLimits(
                                RdbLimits.STRING_BYTES_MAX,
                                Integer.MAX_VALUE,
                                false,
                                newerVersions));
        int[] own = new int[Slot.COUNT];
        try {
            for (RdbRecord next = reader.next();
                    !(next instanceof RdbRecord.End);
                    next = reader.next()) {
                onRecord.accept(next);
                if (next instanceof RdbRecord.Entry entry) {
                    phase.done().increment();
                    int slot = Slot.ofKey(entry.key());
                    own[slot] += shard.slots().contains(slot) ? 1 : 0;
                } else if (checksPosition
                        && next instanceof RdbRecord.Aux(String name, String value)
                        && name.equals(FeedMarks.POSITION)) {
                    requireComplete(value);
                }
            }
        } catch (RdbFormatException e) {
            throw unreadable(e);
        }
        file.transferTo(OutputStream.nullOutputStream());
        return own;
    }

    /// Only the file itself can tell, because a copy may begin at any time.
    private void requireComplete(String standbyPosition) throws BackupException {
        try {
            SlotSet lacking = StandbyPosition.parse(standbyPosition).incomplete(shard.slots());
            if (!lacking.isEmpty()) {
                throw StandbyShards.refusal(lacking, true);
            }
        } catch (IllegalArgumentException e) {
            throw unreadable(e);
        }
    }

    /// {@return the writes that follow the file}
    public LogLink writes() {
        return new LogLink(link, position.history(), ofRedis);
    }

    /// {@return the error for data of this server that makes no sense}
    public BackupException unreadable(Exception cause) {
        return unreadable(shard, cause);
    }

    public static BackupException unreadable(Shard shard, Exception cause) {
        if (cause instanceof RdbFormatException format && format.nextStep() != null) {
            return new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "cannot read the data of " + shard.address() + ": " + format.reason(),
                    format.nextStep());
        }
        return new BackupException(
                BackupException.Kind.FAILED,
                "cannot read the data of " + shard.address() + ": " + cause.getMessage(),
                "see that server's log, and the versions in docs/reference/redis-versions.md");
    }

    /// The file without the header and the end mark of its transfer.
    private final class Transfer extends BlockInput implements SnapshotSink {
        private final RdbTransferParser parser = new RdbTransferParser(this);
        private final ByteBuf ready = Unpooled.buffer();

        @Override
        public int read(byte[] target, int index, int countMax) throws IOException {
            while (!ready.isReadable()) {
                if (parser.done()) {
                    return -1;
                }
                ready.clear();
                ByteBuffer received = link.wire().received();
                ByteBuf bytes = Unpooled.wrappedBuffer(received);
                try {
                    parser.feed(bytes);
                } catch (ProtocolViolation e) {
                    throw unreadable(e);
                }
                received.position(received.limit() - bytes.readableBytes());
            }
            int count = Math.min(countMax, ready.readableBytes());
            ready.readBytes(target, index, count);
            return count;
        }

        @Override
        public void onStart(long totalBytes) {}

        @Override
        public void onBytes(ByteBuf buffer, int index, int length) {
            ready.writeBytes(buffer, index, length);
        }

        @Override
        public void onEnd() {}
    }
}
