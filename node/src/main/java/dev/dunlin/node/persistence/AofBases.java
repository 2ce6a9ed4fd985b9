// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.formats.rdb.RdbWriter;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.config.Version;
import dev.dunlin.node.loop.Failures;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.persistence.aof.BaseText;
import dev.dunlin.node.persistence.aof.NewBase;
import dev.dunlin.node.persistence.snapshot.SnapshotForm;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the base files of the append-only file from snapshots of the node.
///
/// With `aof-use-rdb-preamble no` a base consists of commands. They are generated from the finished RDB file in the background,
/// so the loop has the same work in both cases. If commands would lose data, the RDB file becomes the base.
///
/// Thread: owned by the node's loop.
public final class AofBases {
    private static final Logger LOG = LoggerFactory.getLogger(AofBases.class);

    /// How it ended.
    sealed interface Result {
        /// The caller must move the base into place.
        record Made(NewBase base) implements Result {}

        record Failed(String reason) implements Result {}
    }

    private final NodeLoop loop;
    private final Settings settings;
    private final Keyspace keyspace;
    private final Snapshots snapshots;
    private final Supplier<Optional<SnapshotCut>> cut;
    private final Executor background;

    /// @param cut tells to which position in the replication history the data corresponds
    public AofBases(
            NodeLoop loop,
            Settings settings,
            Keyspace keyspace,
            Snapshots snapshots,
            Supplier<Optional<SnapshotCut>> cut,
            Executor background) {
        this.loop = loop;
        this.settings = settings;
        this.keyspace = keyspace;
        this.snapshots = snapshots;
        this.cut = cut;
        this.background = background;
    }

    /// {@return whether a base may be started now}
    boolean mayBegin() {
        return snapshots.mayOpen(Snapshots.Use.REWRITE);
    }

    /// {@return the content of a base for a node without keys}
    byte[] empty() {
        if (!settings.get(Directives.AOF_USE_RDB_PREAMBLE)) {
            return new byte[0];
        }
        try (var writer =
                new RdbWriter(
                        PooledByteBufAllocator.DEFAULT, 256, false, RdbWriter.Trailer.CHECKSUM)) {
            writer.header();
            writer.aux("redis-ver", Version.REDIS);
            writer.aux("redis-bits", 64);
            writer.aux("ctime", System.currentTimeMillis() / 1000);
            writer.aux("used-mem", keyspace.usedBytes());
            writer.aux("aof-base", 1);
            writer.aux(Receipt.HORIZON_FIELD, 0);
            writer.end();
            ByteBuf bytes = writer.take();
            byte[] copy = new byte[bytes.readableBytes()];
            bytes.readBytes(copy);
            bytes.release();
            return copy;
        }
    }

    /// Starts a base of the data as it is at this moment. Only allowed when [#mayBegin].
    ///
    /// @param onEnd called once, on the loop, in a later turn
    SnapshotJob begin(Consumer<Result> onEnd) {
        int port = settings.get(Directives.PORT);
        boolean rdb = settings.get(Directives.AOF_USE_RDB_PREAMBLE);
        boolean empty = keyspace.isEmpty();
        DataFormat configured = DataFormat.of(settings.get(Directives.RDB_FORMAT));
        String annotation =
                settings.get(Directives.AOF_TIMESTAMP_ENABLED)
                        ? "#TS:" + loop.unixMs() / 1000 + "\r\n"
                        : "";
        Path directory = Path.of(settings.get(Directives.DIR));
        Path text = directory.resolve("temp-rewriteaof-text-" + port + ".aof");
        var target =
                new SnapshotTarget(
                        directory,
                        "temp-rewriteaof-bg-" + port + ".aof",
                        "temp-rewriteaof-" + port + ".aof",
                        true,
                        settings.get(Directives.AOF_REWRITE_INCREMENTAL_FSYNC));
        return SnapshotJob.start(
                snapshots.open(
                        Snapshots.Use.REWRITE,
                        // Later commands may depend on field TTLs, so COMMON will not do.
                        new SnapshotForm(
                                cut.get().orElse(null),
                                settings.get(Directives.RDB_COMPRESSION),
                                rdb && configured != DataFormat.COMMON
                                        ? configured
                                        : DataFormat.REDIS,
                                true,
                                RdbWriter.Trailer.LEFT_TO_CONSUMER,
                                keyspace.libraries().sources())),
                target,
                loop.eventLoop(),
                background,
                outcome -> {
                    switch (outcome) {
                        case SnapshotJob.Outcome.Done _ ->
                                finish(target.file(), rdb ? null : text, annotation, empty, onEnd);
                        case SnapshotJob.Outcome.Failed(String reason) ->
                                onEnd.accept(new Result.Failed(reason));
                        case SnapshotJob.Outcome.Cancelled _ ->
                                onEnd.accept(new Result.Failed("cancelled"));
                    }
                });
    }

    /// Converts the snapshot if that is wanted, and computes the checksum of the base, in the background.
    ///
    /// @param text the file for a base of commands, or null
    private void finish(
            Path rdb,
            @Nullable Path text,
            String annotation,
            boolean empty,
            Consumer<Result> onEnd) {
        try {
            background.execute(() -> {
                Result result;
                Path base = rdb;
                try {
                    boolean converted = text != null && convert(rdb, text, annotation);
                    base = text != null && converted ? text : rdb;
                    result =
                            new Result.Made(
                                    new NewBase(base, !converted, empty, NewBase.sumOf(base)));
                } catch (IOException e) {
                    result = new Result.Failed(String.valueOf(e.getMessage()));
                    delete(base);
                }
                if (text != null) {
                    delete(base.equals(text) ? rdb : text);
                }
                Result end = result;
                loop.offer(() -> onEnd.accept(end));
            });
        } catch (RejectedExecutionException stopping) {
            LOG.debug("the node is stopping", stopping);
        }
    }

    private boolean convert(Path rdb, Path text, String annotation) throws IOException {
        boolean exact = BaseText.convert(rdb, text, keyspace.databases(), annotation);
        if (!exact) {
            LOG.warn(
                    "the new base is an RDB file despite aof-use-rdb-preamble no, because commands could lose pending entries or idempotent ids of a large stream");
        }
        return exact;
    }

    /// Deletes the file of a result that is not needed any more.
    void discard(@Nullable Result result) {
        if (result instanceof Result.Made(NewBase base)) {
            Failures.offer(background, () -> delete(base.file()));
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("temporary file not deleted path={}", file, e);
        }
    }
}
