// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.HostPort;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What the production checklist and a support bundle ask a node, beyond a [ClusterSnapshot].
///
/// The replies contain passwords and their hashes, so they must not be shown or stored. Each may be an error.
///
/// @param config the reply to `CONFIG GET *`
/// @param acl the reply to `ACL LIST`
/// @param commandStats the reply to `INFO commandstats`
public record NodeDetails(Reply config, Reply acl, Reply commandStats) {
    /// {@return the details of the members that have answered the snapshot}
    public static Map<HostPort, NodeDetails> read(
            NodeClient client, Round round, ClusterSnapshot snapshot) {
        return round.ask(snapshot.answering(_ -> true), node -> read(client, node));
    }

    private static NodeDetails read(NodeClient client, HostPort node) {
        var replies = new ArrayList<Reply>();
        List<String> commands = List.of("INFO commandstats", "CONFIG GET *", "ACL LIST");
        try {
            for (String command : commands) {
                // A stopped shard may hold a reply back, which would block a shared connection.
                replies.add(
                        client.call(
                                node,
                                Stream.of(command.split(" ", -1))
                                        .map(word -> word.getBytes(StandardCharsets.US_ASCII))
                                        .toList()));
            }
        } catch (NodeException e) {
            replies.addAll(Collections.nCopies(commands.size(), new Reply.Failed(e.text())));
        }
        return new NodeDetails(replies.get(1), replies.get(2), replies.get(0));
    }

    /// {@return the directives; empty if the node has not shown them}
    public Map<String, String> settings() {
        var settings = new TreeMap<String, String>();
        config.fields().forEach((name, value) -> settings.put(name, value.string()));
        return settings;
    }

    @Override
    public String toString() {
        return "NodeDetails";
    }
}
