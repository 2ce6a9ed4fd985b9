// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.dunlin.formats.rdb.FieldTtlTrailer;
import dev.dunlin.formats.rdb.PayloadReader;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.Repair;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.link.UnfinishedWork;
import dev.dunlin.node.command.support.EntryDump;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.persistence.snapshot.SlicedDump;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.type.RepairLog;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.TimedHash;
import dev.dunlin.store.offheap.Entry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One RESTORE, from its payload to a value that is ready to take its place. A long one takes many turns of the loop, while the command
/// stays in its client's buffer.
///
/// ```
/// CHECKSUM -> VALUE -> TIMES -> LOG_FORM
/// ```
///
/// Thread: the node's loop.
final class Restoration implements UnfinishedWork {
    private static final int PAYLOAD = 3;

    /// How often it restarts because of a snapshot. After that it is done in one turn.
    private static final int RESTARTS_MAX = 3;

    private enum Phase {
        CHECKSUM,
        VALUE,
        TIMES,
        LOG_FORM
    }

    private final CommandContext ctx;
    private final PayloadReader reader;
    private final long expireAtMs;
    private final Set<String> repairs = new LinkedHashSet<>();
    private Phase phase = Phase.CHECKSUM;
    private int restarts;
    private @Nullable RestoredValue value;
    private @Nullable FieldTtlTrailer times;

    /// The payload for the log, if it is long and not every replica could read the one that has come.
    private @Nullable SlicedDump logForm;

    /// @param expireAtMs Unix time, or [Database#NO_EXPIRY]
    Restoration(CommandContext ctx, Args args, long expireAtMs) {
        this.ctx = ctx;
        this.reader =
                new PayloadReader(
                        args.address(PAYLOAD),
                        args.bytes(PAYLOAD),
                        ctx.client().fromPrimary()
                                || ctx.services().settings().get(Directives.RDB_NEWER_VERSIONS));
        this.expireAtMs = expireAtMs;
        // Migrations and restores of backups send RESTORE-ASKING.
        reader.onRepair(ctx.client().fromPrimary() || args.is(0, "restore-asking"), repairs::add);
    }

    long expireAtMs() {
        return expireAtMs;
    }

    /// Does a slice of the work, or all of it if the client cannot wait.
    ///
    /// @return whether the value is ready
    /// @throws CommandException when the payload is refused
    boolean advance(Args args) {
        reader.movedTo(args.address(PAYLOAD));
        try {
            if (value != null && value.isOutdated()) {
                close();
                restarts++;
                begin(args);
            }
            boolean ready = slice(args);
            while (!ready && (!ctx.mayBlock() || restarts == RESTARTS_MAX)) {
                ready = slice(args);
            }
            if (ready) {
                repairs.forEach(what -> RepairLog.report(new Repair(args.copy(1), what)));
            }
            return ready;
        } catch (IOException e) {
            if (e instanceof RdbFormatException format && format.nextStep() != null) {
                throw unsupported(format.reason() + "; " + format.nextStep());
            }
            throw new CommandException(RespError.BAD_DATA_FORMAT);
        }
    }

    /// {@return the error for a valid payload that this node cannot store}
    static CommandException unsupported(String reason) {
        return new CommandException(RespError.of("ERR Bad data format: " + reason));
    }

    private boolean slice(Args args) throws IOException {
        if (phase == Phase.CHECKSUM) {
            if (!reader.sum(RestoredValue.SLICE_BYTES)) {
                return false;
            }
            if (!reader.isIntact() && !(ctx.client().fromPrimary() && reader.hasNoChecksum())) {
                throw new CommandException(RespError.DUMP_VERSION_OR_CHECKSUM);
            }
            begin(args);
        }
        RestoredValue made = requireNonNull(value);
        if (phase == Phase.VALUE && made.advance(args)) {
            phase = Phase.TIMES;
        }
        if (phase == Phase.TIMES
                && made.addTimes(() -> requireNonNull(times).next(args.address(PAYLOAD)))) {
            phase = Phase.LOG_FORM;
            if (ctx.effects().listening()
                    && needsLogForm()
                    && SlicedDump.isLong(ctx.keyspace(), made.ref())) {
                logForm = EntryDump.inSlices(ctx, made.ref(), logFormat());
            }
        }
        return phase == Phase.LOG_FORM && (logForm == null || logForm.advance(made.ref()));
    }

    /// {@return whether some replica could not read the payload as it has come, or would miss the field TTLs in its trailer}
    private boolean needsLogForm() {
        return !reader.isCommon() || logFormat() != DataFormat.COMMON;
    }

    private DataFormat logFormat() {
        int ref = requireNonNull(value).ref();
        if (!TimedHash.is(Entry.kind(ctx.entry(ref)))) {
            return DataFormat.COMMON;
        }
        DataFormat configured = EntryDump.configuredFormat(ctx);
        // With `common`, replicas of any version must get the key.
        return EntryDump.formatFor(
                ctx,
                ref,
                configured == DataFormat.COMMON
                        ? configured
                        : ctx.services().formatOfReplicas().orElse(configured));
    }

    private void begin(Args args) throws IOException {
        value =
                new RestoredValue(
                        ctx,
                        reader.open(new RdbLimits(stringBytesMax(), 1, false)),
                        args.hash(1),
                        expireAtMs);
        times = new FieldTtlTrailer(args.address(PAYLOAD), args.bytes(PAYLOAD));
        phase = Phase.VALUE;
    }

    /// {@return how long a string or an element may be when it is not compressed any more}
    private int stringBytesMax() {
        if (ctx.client().fromPrimary()) {
            return RdbLimits.STRING_BYTES_MAX;
        }
        return Math.clamp(
                ctx.services().settings().get(Directives.MAX_BULK_BYTES),
                RdbLimits.DEFAULT.stringBytesMax(),
                RdbLimits.STRING_BYTES_MAX);
    }

    /// Gives the value its key, which must not exist.
    void place(Args args) {
        requireNonNull(value).place(args.slot(1));
    }

    /// Has the command logged with an absolute time, and with a payload that all replicas can read. Call this before [#place].
    void log(Args args, boolean replace) {
        String time = Long.toString(expireAtMs == Database.NO_EXPIRY ? 0 : expireAtMs);
        List<String> words =
                replace
                        ? List.of("RESTORE", "", time, "", "REPLACE", "ABSTTL")
                        : List.of("RESTORE", "", time, "", "ABSTTL");
        byte[] text = String.join("", words).getBytes(UTF_8);
        long[] addresses = new long[words.size()];
        int[] lengths = new int[words.size()];
        long at = kept(PooledByteBufAllocator.DEFAULT.directBuffer(text.length).writeBytes(text));
        for (int i = 0; i < words.size(); i++) {
            int bytes = words.get(i).length();
            // Key and payload stay where they are.
            addresses[i] = bytes == 0 ? args.address(i) : at;
            lengths[i] = bytes == 0 ? args.bytes(i) : bytes;
            at += bytes;
        }
        if (needsLogForm()) {
            ByteBuf payload =
                    logForm != null
                            ? logForm.payload().retain()
                            : EntryDump.of(
                                    ctx, requireNonNull(value).ref(), Long.MIN_VALUE, logFormat());
            addresses[PAYLOAD] = kept(payload);
            lengths[PAYLOAD] = payload.readableBytes();
        }
        var form = new Args(ctx.keyspace().index(), false);
        form.bind(addresses, lengths, 0, words.size());
        ctx.effects().inFormOf(form);
    }

    /// {@return the address of memory that is released when the command has been logged}
    private long kept(ByteBuf memory) {
        ctx.runner().keepArguments(memory);
        return memory.memoryAddress();
    }

    @Override
    public void close() {
        reader.close();
        if (value != null) {
            value.discard();
        }
        if (logForm != null) {
            logForm.close();
            logForm = null;
        }
    }
}
