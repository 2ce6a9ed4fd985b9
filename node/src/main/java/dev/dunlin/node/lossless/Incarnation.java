// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

import dev.dunlin.clusterbus.engine.CommitTracker;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.persistence.AppendOnlyFile;
import dev.dunlin.node.persistence.FileHealth;
import dev.dunlin.node.persistence.aof.AofDirectory;
import dev.dunlin.node.persistence.aof.Disk;
import dev.dunlin.node.persistence.aof.IncarnationFile;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.SnapshotCut;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The incarnation of this node's data, and its file. [IncarnationRules] decides; this class does the I/O.
///
/// Thread: owned by the node's loop, except where a method says otherwise. Files are written in the background.
public final class Incarnation {
    private static final Logger LOG = LoggerFactory.getLogger(Incarnation.class);

    private final NodeLoop loop;
    private final Settings settings;
    private final Replication replication;
    private final AppendOnlyFile appendOnly;
    private final FileHealth health;
    private final AofDirectory directory;
    private final IncarnationFile file;
    private final Executor background;
    private final RandomGenerator random;
    private final Runnable onChange;
    private IncarnationRules rules;
    private IncarnationRules.Strength strength = IncarnationRules.Strength.NONE;
    private boolean isNeeded;
    private boolean isAlone;

    /// Whether the cluster bus has said if the shard is lossless.
    private boolean modeIsKnown;

    /// What this process has last written to the file.
    private IncarnationFile.@Nullable Content written;

    private String lastProblem = "";

    /// @param onChange called when the node may acknowledge more, or has a new incarnation
    public Incarnation(
            NodeLoop loop,
            Settings settings,
            Replication replication,
            AppendOnlyFile appendOnly,
            FileHealth health,
            Disk disk,
            Executor background,
            RandomGenerator random,
            Runnable onChange) {
        this.loop = loop;
        this.settings = settings;
        this.replication = replication;
        this.appendOnly = appendOnly;
        this.health = health;
        this.directory =
                new AofDirectory(
                        disk,
                        Path.of(
                                settings.get(Directives.DIR),
                                settings.get(Directives.APPEND_DIR_NAME)),
                        settings.get(Directives.APPEND_FILE_NAME));
        this.file = new IncarnationFile(directory);
        this.background = background;
        this.random = random;
        this.onChange = onChange;
        this.rules = new IncarnationRules(IncarnationFile.random(random), false);
        settings.onChange(this::check, Directives.APPEND_ONLY);
        settings.onChange(this::fsyncChanged, Directives.APPEND_FSYNC);
    }

    /// Refuses to start a member of an in-sync set without its append-only file, which would end its membership. Any thread but the loop.
    public void requireAppendOnly() throws IOException {
        directory.adoptMarks();
        if (settings.get(Directives.CLUSTER_ENABLED)
                && !settings.get(Directives.APPEND_ONLY)
                && file.exists()) {
            throw new IOException(
                    "this node is a member of a lossless shard, and its data is in the append-only file. Start it with 'appendonly yes'. To start it without that data, delete "
                            + file.path());
        }
    }

    /// Reads the file, before the node joins its cluster. Any thread but the loop.
    ///
    /// @param loaded the position of the loaded data in its replication history
    /// @return the stored incarnation if the loaded files are the ones that it belongs to, or else a new one
    public long restore(Optional<SnapshotCut> loaded) throws IOException {
        // Damaged files stay as they are, this one too.
        IncarnationFile.Content stored = health.damage() == null ? file.read() : null;
        boolean intact =
                stored != null
                        && loaded.isPresent()
                        && !loaded.get().id().equals(ReplicationId.DIVERGED)
                        && loaded.get().offset() >= stored.offset();
        if (stored != null && !intact) {
            LOG.warn(
                    "the data files are not those of the stored incarnation, so this node is in no in-sync set until it has synced");
            file.delete();
        }
        long incarnation =
                stored != null && intact ? stored.incarnation() : IncarnationFile.random(random);
        loop.submit(() -> rules = new IncarnationRules(incarnation, intact));
        return incarnation;
    }

    long value() {
        return rules.incarnation();
    }

    boolean isOnDisk() {
        return settings.get(Directives.APPEND_ONLY)
                && settings.get(Directives.APPEND_FSYNC).equals("always");
    }

    /// {@return whether it acknowledges only what it has synced} So does a node that has the only copy, whatever `appendfsync` is.
    private boolean syncsFirst() {
        return isOnDisk() || (isAlone && settings.get(Directives.APPEND_ONLY));
    }

    private void fsyncChanged() {
        if (strength == IncarnationRules.Strength.DISK && !isAlone && !isOnDisk()) {
            LOG.warn(
                    "appendfsync is no longer always, so a crash of all in-sync nodes can lose acknowledged writes");
        }
        check();
    }

    /// @param needed whether the shard is lossless or may be
    /// @param alone whether this node is the only member of the in-sync set
    void require(boolean needed, boolean alone) {
        if (needed && !isNeeded && !settings.get(Directives.APPEND_ONLY)) {
            LOG.warn(
                    "this node of a lossless shard has appendonly no, so it cannot accept writes without another in-sync node");
        }
        isNeeded = needed;
        isAlone = alone;
        modeIsKnown = true;
        check();
    }

    /// The data is about to be replaced, or lacks a write of the primary.
    public void renew() {
        rules.renew(IncarnationFile.random(random));
        strength = IncarnationRules.Strength.NONE;
        onChange.run();
    }

    /// {@return the offset that this node may acknowledge, or [CommitTracker#NOTHING]}
    long acknowledgedOffset() {
        if (!rules.mayAcknowledge(strength)) {
            return CommitTracker.NOTHING;
        }
        return strength == IncarnationRules.Strength.DISK
                ? appendOnly.syncedOffset()
                : replication.log().offset();
    }

    /// Writes or deletes the file if that is due. Called at each tick.
    void check() {
        appendOnly.syncsAreNeeded(isNeeded, isNeeded && syncsFirst());
        if (!modeIsKnown) {
            return;
        }
        if (!isNeeded || !hasHistory()) {
            strength = IncarnationRules.Strength.NONE;
        } else {
            strength =
                    syncsFirst()
                            ? IncarnationRules.Strength.DISK
                            : IncarnationRules.Strength.MEMORY;
        }
        switch (rules.next(strength, appendOnly.isComplete())) {
            case WAIT -> {}
            // CONFIG SET may run inside a transaction, and the file cannot record an offset in the
            // middle of one.
            case WRITE -> loop.submit(this::write);
            case DELETE -> inBackground(file::delete);
        }
    }

    private boolean hasHistory() {
        return (!replication.isReplica() || replication.asReplica().hasData())
                && !replication.historyId().equals(ReplicationId.NONE);
    }

    private void write() {
        var content = new IncarnationFile.Content(rules.incarnation(), replication.log().offset());
        written = content;
        appendOnly.syncWithOffset(problem -> {
            if (problem == null) {
                inBackground(() -> file.write(content));
            } else {
                done(problem);
            }
        });
    }

    /// Starts to compare the file with what was written. If it differs, it is written again.
    public void checkFile(Consumer<String> onDamage) {
        IncarnationFile.Content expected = written;
        if (expected == null || !rules.isWritten()) {
            return;
        }
        background.execute(() -> {
            var found = new AtomicReference<IncarnationFile.@Nullable Content>();
            String problem = attempt(() -> found.set(file.read()));
            if (problem != null) {
                LOG.warn("cannot check the incarnation file reason=\"{}\"", problem);
            } else if (!expected.equals(found.get())) {
                loop.offer(() -> {
                    if (expected.equals(written) && rules.isWritten()) {
                        rules.fileIsDamaged();
                        onDamage.accept(file.path().toString());
                    }
                });
            }
        });
    }

    private interface FileOperation {
        void run() throws IOException;
    }

    private void inBackground(FileOperation operation) {
        try {
            background.execute(() -> {
                String problem = attempt(operation);
                loop.offer(() -> {
                    loop.turn();
                    done(problem);
                });
            });
        } catch (RejectedExecutionException stopping) {
            LOG.debug("the node is stopping", stopping);
        }
    }

    private static @Nullable String attempt(FileOperation operation) {
        try {
            operation.run();
            return null;
        } catch (IOException e) {
            return e.toString();
        }
    }

    /// What has failed is tried again at the next tick.
    private void done(@Nullable String problem) {
        rules.done(problem == null);
        if (problem == null) {
            lastProblem = "";
            onChange.run();
        } else if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            LOG.error(
                    "cannot change the incarnation file, so this node acknowledges no writes reason=\"{}\"",
                    problem);
        }
    }

    /// Call this at shutdown, right before the append-only file is closed.
    ///
    /// @return what to run on any thread if that file was closed without an error. It keeps the incarnation for the next start
    public Runnable atShutdown() {
        if (strength != IncarnationRules.Strength.MEMORY
                || !rules.mayAcknowledge(strength)
                || !appendOnly.isComplete()) {
            return () -> {};
        }
        replication.endOfTurn();
        var content =
                new IncarnationFile.Content(
                        rules.incarnation(), replication.log().publishedOffset());
        isNeeded = false;
        return () -> {
            String problem = attempt(() -> file.write(content));
            if (problem != null) {
                LOG.error(
                        "cannot write the incarnation file, so this node must sync before it can lead reason=\"{}\"",
                        problem);
            }
        };
    }
}
