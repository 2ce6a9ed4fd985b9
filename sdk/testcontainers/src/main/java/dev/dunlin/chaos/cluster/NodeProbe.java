// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.RawRespClient;
import dev.dunlin.chaos.client.Reply;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Asks one node about itself. It is never part of judged traffic, and no fault cuts off its address.
///
/// Thread: one owner.
public final class NodeProbe implements AutoCloseable {
    /// The client group that stays connected to all nodes.
    public static final String GROUP = "observer";

    /// A node that answers later than this counts as silent.
    static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ChaosNode node;
    private final RawRespClient client;

    NodeProbe(ChaosNode node, @Nullable InetAddress localAddress, Duration timeout) {
        this(node, new RawRespClient(node.address(), localAddress, timeout));
    }

    NodeProbe(ChaosNode node, RawRespClient client) {
        this.node = node;
        this.client = client;
    }

    /// {@return the node}
    public ChaosNode node() {
        return node;
    }

    /// {@return the reply's text when the command succeeded}
    public Optional<String> ask(String... command) {
        return client.invoke(command) instanceof Outcome.Ok(Reply reply)
                ? Optional.of(reply.asText())
                : Optional.empty();
    }

    /// {@return the raw outcome of a command}
    public Outcome invoke(String... command) {
        return client.invoke(command);
    }

    /// {@return the outcomes of commands that are sent in one write}
    public List<Outcome> invokeAll(List<List<String>> commands) {
        Optional<Outcome> unsent = client.sendAll(commands);
        return commands.stream().map(_ -> unsent.orElseGet(client::receive)).toList();
    }

    /// {@return the cluster as this node sees it; empty when it does not answer}
    public List<NodeLine> nodes() {
        return ask("CLUSTER", "NODES").map(NodeLine::parse).orElse(List.of());
    }

    /// {@return this node's own line; empty when it does not answer}
    public Optional<NodeLine> myself() {
        return nodes().stream().filter(NodeLine::isMyself).findFirst();
    }

    /// {@return the value of a `name:value` line of INFO or CLUSTER INFO; empty when absent}
    public Optional<String> field(String name, String... command) {
        return ask(command).stream()
                .flatMap(String::lines)
                .filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1).strip())
                .findFirst();
    }

    /// {@return the state of the node's shard in lossless mode}
    public DurabilityStatus durability() {
        return DurabilityStatus.parse(ask("CLUSTER", "DURABILITY", "STATUS").orElse(""));
    }

    @Override
    public void close() {
        client.close();
    }
}
