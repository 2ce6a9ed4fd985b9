// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.RestartLoss;
import dev.dunlin.base.cluster.RestartLossRules;
import dev.dunlin.base.cluster.RestartLossRules.Role;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.config.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the state of [RestartLossRules] and [CommitMarkRules] in `nodes.conf.served`.
///
/// Thread: owned by the node's loop.
public final class RestartLosses {
    private static final Logger LOG = LoggerFactory.getLogger(RestartLosses.class);

    private final Settings settings;
    private final StateFiles files;
    private final LongSupplier wallClockMs;
    private final Path file;
    private RestartLossRules rules = new RestartLossRules(List.of());
    private CommitMarkRules marks = new CommitMarkRules(List.of());
    private List<String> stored;

    RestartLosses(Settings settings, StateFiles files, LongSupplier wallClockMs) {
        this.wallClockMs = wallClockMs;
        this.settings = settings;
        this.files = files;
        file = Path.of(settings.path(Directives.CLUSTER_CONFIG_FILE) + ".served");
        read();
        stored = lines();
    }

    private void read() {
        if (settings.get(Directives.CLUSTER_ENABLED) && Files.exists(file)) {
            try {
                List<String> lines = TextFiles.read(file).lines().toList();
                rules = new RestartLossRules(lines);
                marks = new CommitMarkRules(lines);
            } catch (IOException | IllegalArgumentException e) {
                LOG.warn(
                        "it is unknown whether data was lost file={} reason=\"{}\"",
                        file,
                        e.getMessage());
            }
        }
    }

    private List<String> lines() {
        return Stream.concat(rules.lines().stream(), marks.lines().stream()).toList();
    }

    /// The node has started.
    ///
    /// @param filesMs the Unix time up to which its files have the writes; 0 without data
    /// @param position where they end; null if they do not say
    public void loaded(
            long filesMs, @Nullable LogPosition position, long keys, List<KnownCopy> copies) {
        rules.loaded(
                new RestartLossRules.Loaded(
                        filesMs,
                        position,
                        keys,
                        settings.get(Directives.APPEND_ONLY),
                        !settings.get(Directives.SAVE).isEmpty(),
                        wallClockMs.getAsLong()),
                copies);
        store();
    }

    /// The node has started without data, because its files are damaged.
    public void notLoaded(List<KnownCopy> copies) {
        rules.notLoaded(wallClockMs.getAsLong(), copies);
    }

    /// @param current see [DataTime#isCurrent]
    /// @param changes a number that changes with each write that the files must have
    /// @param position the end of the last write; null while no offsets are counted
    public void observe(
            ClusterView view,
            boolean current,
            Pairing pairing,
            long keys,
            long changes,
            @Nullable LogPosition position,
            long unixMs) {
        Role role = role(view, current, pairing);
        NodeView primary = view.myPrimary();
        List<RestartLoss> before = rules.losses();
        if (rules.tick(
                new RestartLossRules.Tick(
                        role,
                        view.myShardSlots(),
                        keys,
                        changes,
                        position,
                        primary == null ? null : primary.comparedPosition(),
                        unixMs))) {
            store();
            rules.losses().stream()
                    .filter(loss -> !before.contains(loss))
                    .forEach(loss ->
                            LOG.warn(
                                    "data lost in a restart; run clusterctl check reason=\"{}\"",
                                    loss.text()));
        }
    }

    /// @param committedOffset the end of the last committed write that the node has; negative if it cannot tell now
    public void observeCommits(ClusterView view, long committedOffset, long keys, long unixMs) {
        if (marks.tick(view.inSync().record(), committedOffset, keys, unixMs)) {
            store();
        }
    }

    /// {@return the end of the last write that this node knows to be committed, or 0}
    public long committedOffset() {
        return marks.offset();
    }

    /// The primary of `slots` lacks writes before [#committedOffset].
    public void committedWritesLost(SlotSet slots, long dataMs, List<KnownCopy> copies) {
        marks.lost(slots, dataMs, copies)
                .ifPresent(loss -> {
                    rules.confirm(loss);
                    store();
                    LOG.warn(
                            "committed writes lost; run clusterctl check reason=\"{}\"",
                            loss.text());
                });
    }

    /// The node is about to load the data of its primary.
    public void beforeDataReplaced() {
        marks.clear();
        store();
    }

    private static Role role(ClusterView view, boolean current, Pairing pairing) {
        ShardRecord record = view.inSync().record();
        if (pairing.role() == Pairing.Role.STANDBY) {
            return Role.STANDBY;
        }
        if (view.myShardSlots().isEmpty() || (record != null && record.lossless())) {
            return Role.OTHER;
        }
        if (!view.isPrimary()) {
            return Role.REPLICA;
        }
        return current ? Role.SERVING : Role.WAITING;
    }

    /// {@return the fields of INFO}
    public Map<String, String> fields() {
        return rules.fields();
    }

    public void backupMade() {
        rules.backupMade(wallClockMs.getAsLong());
        store();
    }

    /// See [RestartLoss#afterLoad].
    public void restored(SlotSet slots, long copyMs, long keptKeys) {
        rules.restored(slots, copyMs, keptKeys);
        store();
    }

    /// An operator gives the lost writes up.
    public void accept() {
        rules.accept();
        store();
    }

    /// See [RestartLossRules#primaryLost].
    public void primaryLost() {
        rules.primaryLost(wallClockMs.getAsLong());
        store();
    }

    /// Forgets the slots of a cluster that this node has left.
    void forget() {
        rules.forget();
        marks.clear();
        store();
    }

    /// Stores what has changed.
    void store() {
        List<String> lines = lines();
        if (lines.equals(stored)) {
            return;
        }
        stored = lines;
        if (lines.isEmpty()) {
            files.delete(file);
        } else {
            files.replace(file, lines);
        }
    }
}
