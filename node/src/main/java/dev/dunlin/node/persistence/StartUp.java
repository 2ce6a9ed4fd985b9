// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.persistence.aof.FileKeeper;
import dev.dunlin.node.persistence.snapshot.KeyspaceLoader;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.log.StoredTime;
import dev.dunlin.node.replication.sync.ReplicationHost.LoadResult;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.value.Values;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads the saved data set when the node starts. Clients can already connect, and get `-LOADING`.
///
/// When a file cannot be loaded completely, it is left as it is. Part of a data set must not be served, and must not overwrite the file.
///
/// Thread: the node's owner calls the constructor and [#hasData]; the rest runs on the node's loop.
public final class StartUp {
    private static final Logger LOG = LoggerFactory.getLogger(StartUp.class);

    /// How it went.
    public sealed interface Result {
        /// The data set was loaded.
        ///
        /// @param cut the position in the replication history that the file contains, if any
        record Ready(Optional<SnapshotCut> cut, StoredTime time) implements Result {}

        /// The files are not as they were written. The keyspace is empty.
        record Damaged(String reason) implements Result {}

        /// The node must not serve.
        record Refused(String reason) implements Result {}
    }

    private final NodeLoop loop;
    private final Settings settings;
    private final Keyspace keyspace;
    private final Supplier<Values> values;
    private final LoadProgress progress;
    private final AppendOnlyFile appendOnly;
    private final FileKeeper keeper;
    private final Executor background;
    private final Path dump;
    private final boolean hasDump;

    public StartUp(
            NodeLoop loop,
            Settings settings,
            Keyspace keyspace,
            Supplier<Values> values,
            LoadProgress progress,
            AppendOnlyFile appendOnly,
            FileKeeper keeper,
            Executor background) {
        this.keeper = keeper;
        this.loop = loop;
        this.settings = settings;
        this.keyspace = keyspace;
        this.values = values;
        this.progress = progress;
        this.appendOnly = appendOnly;
        this.background = background;
        dump = DumpSaver.dumpFile(settings);
        hasDump = Files.exists(dump);
    }

    /// {@return whether there may be something to load}
    public boolean hasData() {
        return settings.get(Directives.APPEND_ONLY) || hasDump;
    }

    /// Loads the append-only file if the node keeps one, else the dump file. An append-only file
    /// that has never had a write is created from the dump, so that turning it on loses nothing.
    ///
    /// @param onDone called once, on the loop
    public void load(Consumer<Result> onDone) {
        loadFiles(result -> {
            if (result instanceof Result.Damaged(String reason)) {
                keyspace.clear();
                keyspace.libraries().clear();
                progress.end();
                progress.files().awaitRepair(reason);
            }
            onDone.accept(result);
        });
    }

    private void loadFiles(Consumer<Result> onDone) {
        if (!settings.get(Directives.APPEND_ONLY)) {
            loadDump(onDone);
            return;
        }
        appendOnly.startUp(
                hasDump ? dump : null,
                result -> {
                    if (result instanceof Result.Ready && hasDump && keyspace.isEmpty()) {
                        background.execute(() -> {
                            Result end = keepDump(result);
                            loop.submit(() -> onDone.accept(end));
                        });
                    } else {
                        onDone.accept(result);
                    }
                });
    }

    /// In the background.
    private Result keepDump(Result ready) {
        try {
            UnloadedDump.keep(dump, keeper);
            return ready;
        } catch (IOException e) {
            return new Result.Refused(String.valueOf(e.getMessage()));
        }
    }

    private void loadDump(Consumer<Result> onDone) {
        long startMs = loop.steadyMs();
        // The role in a cluster is not known yet, and a replica must not drop keys
        // that its primary still has.
        boolean primary =
                !settings.get(Directives.CLUSTER_ENABLED)
                        && settings.get(Directives.REPLICA_OF).isEmpty();
        var loader =
                new KeyspaceLoader(
                        keyspace,
                        values.get(),
                        primary ? loop.unixMs() : KeyspaceLoader.KEEP_EXPIRED);
        LOG.info("loading file={}", dump);
        DataSetLoad.start(
                dump,
                loop,
                loader,
                progress,
                new RdbLimits(
                        RdbLimits.STRING_BYTES_MAX,
                        keyspace.databases(),
                        settings.get(Directives.RDB_CHECKSUM),
                        settings.get(Directives.RDB_NEWER_VERSIONS)),
                background,
                () -> {},
                result -> {
                    loop.turn();
                    switch (result) {
                        case LoadResult.Loaded _ -> {
                            LOG.info(
                                    "DB loaded from disk keys={} expired={} ms={}",
                                    loader.keys(),
                                    loader.keysExpired(),
                                    loop.steadyMs() - startMs);
                            onDone.accept(new Result.Ready(loader.cut(), loader.time()));
                        }
                        case LoadResult.Failed(String reason) ->
                                background.execute(() -> dumpFailed(reason, onDone));
                    }
                });
    }

    /// In the background.
    private void dumpFailed(String cause, Consumer<Result> onDone) {
        String reason = "cannot load " + dump + ", which is left as it is: " + cause;
        Result result =
                DumpVerifier.isDamaged(dump)
                        ? new Result.Damaged(reason)
                        : new Result.Refused(reason);
        loop.offer(() -> onDone.accept(result));
    }
}
