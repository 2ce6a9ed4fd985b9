// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.config.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The backups, archives and lost nodes that this node has heard of. They are kept in `nodes.conf.copies`, one in a line.
///
/// No reply waits for the file. Every node has one, so the loss of one node's last change does no harm.
///
/// Thread: owned by the node's loop.
public final class KnownCopies {
    private static final Logger LOG = LoggerFactory.getLogger(KnownCopies.class);

    private final StateFiles files;
    private final Path file;
    private final LongSupplier unixMs;
    private List<KnownCopy> stored = List.of();

    KnownCopies(Settings settings, StateFiles files, LongSupplier unixMs) {
        this.files = files;
        this.unixMs = unixMs;
        file = Path.of(settings.path(Directives.CLUSTER_CONFIG_FILE) + ".copies");
        if (settings.get(Directives.CLUSTER_ENABLED) && Files.exists(file)) {
            try {
                stored =
                        TextFiles.read(file)
                                .lines()
                                .flatMap(line -> KnownCopy.parse(line).stream())
                                .toList();
            } catch (IOException e) {
                LOG.warn(
                        "the backups and lost nodes are unknown file={} reason=\"{}\"",
                        file,
                        e.getMessage());
            }
        }
    }

    /// {@return the fields of INFO} It first forgets the lost nodes that have joined again.
    public Map<String, String> fields(ClusterView view) {
        replace(KnownCopyRules.withoutRejoined(stored, view));
        Map<String, String> fields = new LinkedHashMap<>();
        KnownCopyRules.shown(stored, view, unixMs.getAsLong())
                .forEach(copy -> fields.put(KnownCopy.FIELD_PREFIX + fields.size(), copy.encode()));
        return fields;
    }

    public List<KnownCopy> backupsAndArchives() {
        return stored.stream().filter(copy -> copy.kind() != KnownCopy.Kind.LOST_NODE).toList();
    }

    public void add(KnownCopy copy) {
        replace(KnownCopyRules.with(stored, copy));
    }

    /// Remembers where a node was, because it will leave the cluster's table.
    public void declaredLost(NodeView node, ClusterView view) {
        KnownCopyRules.ofLostNode(node, view, unixMs.getAsLong()).ifPresent(this::add);
    }

    /// Forgets the copies of a cluster that this node has left.
    void forget() {
        replace(List.of());
    }

    private void replace(List<KnownCopy> next) {
        if (next.equals(stored)) {
            return;
        }
        stored = next;
        files.replace(file, next.stream().map(KnownCopy::encode).toList());
    }
}
