// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.source.ReadBudget;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The connections to the nodes of one side. They last from one scan to the next.
///
/// Thread: one.
final class Readers implements Closeable {
    private final Servers servers;
    private final boolean asReplicas;
    private final ReadRate rate;
    private final ReadBudget budget;
    private final long wholeBytesMax;
    private final Consumer<String> warnings;
    private final Map<HostPort, NodeReader> open = new HashMap<>();

    Readers(
            Servers servers,
            boolean asReplicas,
            ReadRate rate,
            long wholeBytesMax,
            Consumer<String> warnings) {
        this.servers = servers;
        this.asReplicas = asReplicas;
        this.rate = rate;
        this.budget = new ReadBudget(warnings, false);
        this.wholeBytesMax = wholeBytesMax;
        this.warnings = warnings;
    }

    /// {@return the nodes that have any of these slots}
    Nodes connect(List<Shard> shards, SlotSet slots) throws IOException {
        var nodes = new Nodes();
        for (Shard shard : shards) {
            if (shard.slots().intersects(slots)) {
                nodes.add(reader(shard.address()), shard.slots());
            }
        }
        return nodes;
    }

    private NodeReader reader(HostPort address) throws IOException {
        NodeReader old = open.get(address);
        if (old != null) {
            if (old.isAlive()) {
                return old;
            }
            open.remove(address);
            old.close();
        }
        var reader =
                new NodeReader(
                        budget.limit(servers.connect(address)), rate, wholeBytesMax, warnings);
        open.put(address, reader);
        reader.prepare(asReplicas);
        return reader;
    }

    /// Closes the connections. The next scan opens new ones.
    @Override
    public void close() {
        open.values().forEach(NodeReader::close);
        open.clear();
    }
}
