// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What is known about a local cluster, as stored in `cluster.json`.
///
/// @param version version of this format
/// @param portBase port of the first node; the others follow
/// @param nodeTimeoutMs `cluster-node-timeout` of every node
/// @param inProcess whether one process hosts all nodes
/// @param created whether the nodes have been joined into one cluster
/// @param home the root of the copy of Dunlin that made the cluster; absent in the files of early releases
/// @param appendfsync that directive of every node, which then also has `appendonly yes`; null for neither
/// @param directives further directives of every node, by name
/// @param processes the nodes in order of their ports, and the control plane
@JsonIgnoreProperties(ignoreUnknown = true)
public record LocalState(
        int version,
        int shards,
        int replicas,
        int portBase,
        int controlPort,
        long nodeTimeoutMs,
        boolean inProcess,
        boolean created,
        @Nullable Path home,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String appendfsync,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> directives,
        List<ManagedProcess> processes) {
    /// The version of the format that is written now.
    public static final int VERSION = 1;

    /// Copies the collections. A file without directives gives null for them.
    public LocalState {
        directives =
                Collections.unmodifiableMap(
                        new TreeMap<>(Objects.requireNonNullElse(directives, Map.of())));
        processes = List.copyOf(processes);
    }

    /// {@return the processes that host nodes}
    public List<ManagedProcess> nodeProcesses() {
        return processes.stream()
                .filter(process -> process.kind() == ManagedProcess.Kind.NODE)
                .toList();
    }

    /// {@return the ports of all nodes}
    public List<Integer> nodePorts() {
        var ports = new ArrayList<Integer>();
        for (ManagedProcess process : nodeProcesses()) {
            for (int i = 0; i < process.ports(); i++) {
                ports.add(process.port() + i);
            }
        }
        return ports;
    }

    /// {@return the process that hosts the node at this port}
    public Optional<ManagedProcess> hostOf(int port) {
        return nodeProcesses().stream()
                .filter(p -> port >= p.port() && port < p.port() + p.ports())
                .findFirst();
    }

    LocalState with(ManagedProcess changed) {
        var list = new ArrayList<ManagedProcess>();
        boolean found = false;
        for (ManagedProcess process : processes) {
            boolean same = process.name().equals(changed.name());
            list.add(same ? changed : process);
            found |= same;
        }
        if (!found) {
            list.add(changed);
        }
        return withProcesses(list);
    }

    LocalState without(String name) {
        return withProcesses(
                processes.stream().filter(process -> !process.name().equals(name)).toList());
    }

    LocalState withProcesses(List<ManagedProcess> changed) {
        return copy(created, home, appendfsync, directives, changed);
    }

    /// {@return the same cluster, made by the copy of Dunlin in `maker`}
    public LocalState madeBy(Path maker) {
        return copy(created, maker, appendfsync, directives, processes);
    }

    LocalState withCreated() {
        return copy(true, home, appendfsync, directives, processes);
    }

    /// {@return the same cluster, whose nodes start with an append-only file and this `appendfsync`}
    public LocalState withAppendfsync(String policy) {
        return copy(created, home, policy, directives, processes);
    }

    /// {@return the same cluster, whose nodes start with these directives}
    public LocalState withDirectives(Map<String, String> changed) {
        return copy(created, home, appendfsync, changed, processes);
    }

    private LocalState copy(
            boolean created,
            @Nullable Path home,
            @Nullable String appendfsync,
            Map<String, String> directives,
            List<ManagedProcess> processes) {
        return new LocalState(
                version,
                shards,
                replicas,
                portBase,
                controlPort,
                nodeTimeoutMs,
                inProcess,
                created,
                home,
                appendfsync,
                directives,
                processes);
    }
}
