// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Task;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.file.DiskId;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Finds out which file systems the nodes of a cluster use, and how much data they have there. Redis and Valkey do not say.
///
/// Thread: any. It asks in the background and on connections of its own, so a node that hangs delays nothing.
public final class NodeDisks implements Closeable {
    private static final Duration PERIOD = Duration.ofSeconds(30);
    private static final int NODES_AT_ONCE = 16;

    private record Use(String diskId, long dataBytes) {}

    private final Map<HostPort, Use> uses = new ConcurrentHashMap<>();
    private final Task<Boolean> task;

    public NodeDisks(Servers servers) {
        task = new Task<>(() -> watch(servers));
    }

    private boolean watch(Servers servers) throws IOException {
        while (true) {
            try {
                List<HostPort> members = servers.members();
                uses.keySet().retainAll(members);
                var _ = Parallel.map(members, NODES_AT_ONCE, node -> ask(servers, node));
            } catch (InterruptedIOException e) {
                throw e;
            } catch (IOException _) {
                // The work that writes the files reports a cluster that does not answer.
                Parallel.giveWay();
            }
            Parallel.pause(PERIOD);
        }
    }

    /// {@return false if the node has not answered} Its last answer stays valid then.
    private boolean ask(Servers servers, HostPort node) throws InterruptedIOException {
        try (Link link = servers.connect(node)) {
            ServerInfo info = link.info();
            uses.put(node, new Use(info.text(DiskId.FIELD), info.number("used_memory_dataset")));
            return true;
        } catch (IOException _) {
            Parallel.giveWay();
            return false;
        }
    }

    /// {@return the addresses of the nodes on a file system, sorted}
    public List<String> nodesOn(String diskId) {
        return uses.entrySet().stream()
                .filter(each -> isOn(each.getValue(), diskId))
                .map(each -> each.getKey().toString())
                .sorted()
                .toList();
    }

    /// {@return the data of those nodes; 0 only if there are none}
    public long dataBytesOn(String diskId) {
        return uses.values().stream()
                .filter(use -> isOn(use, diskId))
                .mapToLong(use -> Math.max(1, use.dataBytes()))
                .sum();
    }

    private static boolean isOn(Use use, String diskId) {
        return !diskId.isEmpty() && use.diskId().equals(diskId);
    }

    @Override
    public void close() {
        task.close();
    }
}
