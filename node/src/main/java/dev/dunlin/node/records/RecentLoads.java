// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import dev.dunlin.base.cluster.ReceivedLoad;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.config.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The latest restores, imports and merges, so that a control plane can record them afterwards (ADR 119). They are kept in
/// `nodes.conf.loads`, one in a line.
///
/// No reply waits for the file. Several nodes have each report, so the loss of one node's last change does no harm.
///
/// Thread: owned by the node's loop.
public final class RecentLoads {
    private static final Logger LOG = LoggerFactory.getLogger(RecentLoads.class);

    private final StateFiles files;
    private final Path file;
    private List<ReceivedLoad> loads = List.of();

    /// Encoded once, because INFO is frequent and loads are rare.
    private Map<String, String> fields = Map.of();

    RecentLoads(Settings settings, StateFiles files) {
        this.files = files;
        file = Path.of(settings.path(Directives.CLUSTER_CONFIG_FILE) + ".loads");
        if (settings.get(Directives.CLUSTER_ENABLED) && Files.exists(file)) {
            try {
                TextFiles.read(file)
                        .lines()
                        .flatMap(line -> ReceivedLoad.parse(line).stream())
                        .forEach(load -> loads = load.addedTo(loads));
                fields = ReceivedLoad.fields(loads);
            } catch (IOException e) {
                LOG.warn(
                        "the latest loads are unknown file={} reason=\"{}\"", file, e.getMessage());
            }
        }
    }

    /// {@return the fields of INFO}
    public Map<String, String> fields() {
        return fields;
    }

    public void add(ReceivedLoad load) {
        replace(load.addedTo(loads));
    }

    /// Forgets the loads of a cluster that this node has left.
    void forget() {
        if (!loads.isEmpty()) {
            replace(List.of());
        }
    }

    private void replace(List<ReceivedLoad> next) {
        loads = next;
        fields = ReceivedLoad.fields(next);
        files.replace(file, List.copyOf(fields.values()));
    }
}
