// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.ProbeResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What the production checklist and a support bundle ask a node, beyond a [ClusterSnapshot].
///
/// The replies contain passwords and their hashes, so they must not be shown or stored. Each may be an error.
///
/// @param config the reply to `CONFIG GET *`
/// @param acl the reply to `ACL LIST`
/// @param commandStats the reply to `INFO commandstats`
/// @param probe the reply to `STOREDCONFIG PROBE`
public record NodeDetails(Reply config, Reply acl, Reply commandStats, Reply probe) {
    /// {@return the details of the members that have answered the snapshot}
    public static Map<HostPort, NodeDetails> read(
            NodeClient client, Round round, ClusterSnapshot snapshot) {
        return round.ask(snapshot.answering(_ -> true), node -> read(client, node));
    }

    private static NodeDetails read(NodeClient client, HostPort node) {
        var replies = new ArrayList<Reply>();
        List<String> commands =
                List.of("INFO commandstats", "CONFIG GET *", "ACL LIST", "STOREDCONFIG PROBE");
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
        return new NodeDetails(replies.get(1), replies.get(2), replies.get(0), replies.get(3));
    }

    /// {@return what the probe has found; empty if it has not run, or has a result that this release does not know}
    public Optional<List<ProbeResult>> probeResults() {
        var results = new ArrayList<ProbeResult>();
        for (Reply row : probe.list()) {
            List<String> words =
                    row.list().stream()
                            .map(word ->
                                    new String(
                                            word.string().getBytes(StandardCharsets.ISO_8859_1),
                                            StandardCharsets.UTF_8))
                            .toList();
            Stream.of(ProbeResult.Kind.values())
                    .filter(kind -> words.size() >= 3 && kind.name().equals(words.getFirst()))
                    .forEach(
                            kind -> results.add(new ProbeResult(kind, words.get(1), words.get(2))));
        }
        return probe instanceof Reply.Array(List<Reply> rows) && rows.size() == results.size()
                ? Optional.of(results)
                : Optional.empty();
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
