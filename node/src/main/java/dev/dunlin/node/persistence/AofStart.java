// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.persistence.aof.AofFiles;
import dev.dunlin.node.persistence.snapshot.KeyspaceLoader;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.value.Values;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Everything that is needed to load an append-only file into this node.
///
/// Thread: owned by the node's loop.
public final class AofStart {
    private final NodeLoop loop;
    private final Settings settings;
    private final Keyspace keyspace;
    private final Supplier<Values> values;
    private final Supplier<CommandReplay> replays;
    private final LoadProgress progress;
    private final Executor background;

    /// @param replays creates the replay for each load
    public AofStart(
            NodeLoop loop,
            Settings settings,
            Keyspace keyspace,
            Supplier<Values> values,
            Supplier<CommandReplay> replays,
            LoadProgress progress,
            Executor background) {
        this.loop = loop;
        this.settings = settings;
        this.keyspace = keyspace;
        this.values = values;
        this.replays = replays;
        this.progress = progress;
        this.background = background;
    }

    /// Empties the node.
    void clear() {
        keyspace.clear();
        keyspace.libraries().clear();
    }

    /// {@return a number that rises with each change to the node's data}
    long changes() {
        return keyspace.changes();
    }

    /// Loads the files into the node, which must be empty.
    ///
    /// @param dump loaded instead when the files have never had a write, and made the first of them; may be null
    void load(AofFiles files, @Nullable Path dump, Consumer<AofLoad.Result> onDone) {
        AofLoad.start(
                loop,
                files,
                dump,
                replays.get(),
                // Expired keys are kept, because later commands may depend on them.
                () -> new KeyspaceLoader(keyspace, values.get()),
                progress,
                new AofLoad.Options(
                        new RdbLimits(
                                RdbLimits.STRING_BYTES_MAX,
                                keyspace.databases(),
                                true,
                                settings.get(Directives.RDB_NEWER_VERSIONS)),
                        settings.get(Directives.AOF_LOAD_TRUNCATED),
                        settings.get(Directives.CLUSTER_ENABLED)),
                background,
                onDone);
    }
}
