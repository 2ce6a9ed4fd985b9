// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.setaside;

import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.CopyAge;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.LastView;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// What one node says of its copies and of its cluster.
///
/// @param lost whether a recovery has declared it lost; its view is then from before that
/// @param view empty for a standalone node, and for one that is loading
record NodeAnswer(HostPort address, ServerInfo info, boolean lost, List<ClusterNode> view) {
    static NodeAnswer of(Link link) throws IOException {
        ServerInfo info = link.info();
        if (!(link.attempt("CLUSTER", "INFO") instanceof String text)) {
            return new NodeAnswer(link.address(), info, false, List.of());
        }
        Map<String, String> fields = Info.parse(text);
        String lastView = LastView.clusterNodes(fields);
        return new NodeAnswer(
                link.address(),
                info,
                fields.containsKey("cluster_declared_lost"),
                lastView.isEmpty() ? Servers.nodes(link) : ClusterNodesParser.parse(lastView));
    }

    List<HostPort> members() {
        return view.stream().flatMap(node -> Stream.ofNullable(node.address())).toList();
    }

    /// {@return the addresses that it remembers of nodes that were declared lost}
    List<HostPort> lostNodes() {
        return KnownCopy.of(info.fields()).stream()
                .filter(copy -> copy.kind() == KnownCopy.Kind.LOST_NODE)
                .flatMap(copy -> Stream.ofNullable(HostPort.parse(copy.place())))
                .toList();
    }

    /// {@return its copies, the oldest first, and then the memory of a lost node}
    List<ListedCopy> copies() {
        List<ListedCopy> copies = new ArrayList<>();
        SetAsideCopy.of(info.fields())
                .forEach(copy -> copies.add(ListedCopy.of(address.toString(), copy)));
        if (lost && info.keys() > 0) {
            copies.add(
                    new ListedCopy(
                            address.toString(),
                            ListedCopy.MEMORY,
                            "lost",
                            0,
                            info.number(CopyAge.TIME_FIELD),
                            info.keys(),
                            info.number("used_memory_dataset"),
                            shardSlots().toString(),
                            null));
        }
        return copies;
    }

    private SlotSet shardSlots() {
        var topology = new Topology(view);
        return view.stream()
                .filter(node -> node.flags().isMyself())
                .flatMap(self ->
                        self.primary() == null
                                ? Stream.of(self)
                                : topology.node(self.primary()).stream())
                .map(ClusterNode::slots)
                .findAny()
                .orElse(SlotSet.ALL);
    }
}
