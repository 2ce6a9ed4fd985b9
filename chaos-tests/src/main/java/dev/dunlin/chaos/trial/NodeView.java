// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.RawRespClient;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.kubernetes.Namespace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Asks any node of the cluster, through `kubectl port-forward`. When that node is gone, the next question goes to another one.
///
/// Thread: one owner.
final class NodeView implements AutoCloseable {
    private static final Duration REPLY = Duration.ofSeconds(3);
    private static final Duration OPENING = Duration.ofSeconds(10);
    private static final Pattern OPEN = Pattern.compile("127\\.0\\.0\\.1:([0-9]+) ->");

    private final Namespace namespace;
    private final int port;
    private final Path log;
    private final LoginFiles login;
    private final @Nullable RedisCli tls;
    private int next;
    private @Nullable Process tunnel;
    private @Nullable RawRespClient client;

    /// @param tls asks instead, if the nodes need TLS
    NodeView(Namespace namespace, int port, Path log, LoginFiles login, @Nullable RedisCli tls) {
        this.namespace = namespace;
        this.port = port;
        this.log = log;
        this.login = login;
        this.tls = tls;
    }

    /// {@return a node's reply; empty when the node that was asked does not answer}
    Optional<String> ask(Release release, String... command) {
        List<Release.Pod> ready =
                release.nodes().stream().filter(pod -> pod.ready() && !pod.leaving()).toList();
        if (client != null || ready.isEmpty()) {
            return invoke(command);
        }
        return ask(ready.get(next++ % ready.size()), command);
    }

    /// {@return the reply of this pod's node; empty when it does not answer}
    Optional<String> ask(Release.Pod pod, String... command) {
        if (tls != null) {
            return tls.ask(pod.name(), command);
        }
        close();
        open(pod.name());
        return invoke(command);
    }

    private Optional<String> invoke(String... command) {
        if (client != null && client.invoke(command) instanceof Outcome.Ok(var reply)) {
            return Optional.of(reply.asText());
        }
        close();
        return Optional.empty();
    }

    private void open(String pod) {
        try {
            Files.writeString(log, "");
            Process started =
                    new ProcessBuilder(
                                    namespace.command(
                                            "port-forward",
                                            "--address",
                                            "127.0.0.1",
                                            "pod/" + pod,
                                            ":" + port))
                            .redirectErrorStream(true)
                            .redirectOutput(log.toFile())
                            .start();
            tunnel = started;
            long deadlineNs = System.nanoTime() + OPENING.toNanos();
            while (started.isAlive() && System.nanoTime() < deadlineNs) {
                Matcher matcher = OPEN.matcher(Files.readString(log));
                if (matcher.find()) {
                    var opened =
                            new RawRespClient(
                                    new InetSocketAddress(
                                            InetAddress.getLoopbackAddress(),
                                            Integer.parseInt(matcher.group(1))),
                                    null,
                                    REPLY);
                    // If this fails, so does the question that follows.
                    login.password().ifPresent(password -> opened.invoke("AUTH", password));
                    client = opened;
                    return;
                }
                Cluster.pass(Duration.ofMillis(50));
            }
        } catch (IOException e) {
            throw new HarnessException("cannot run kubectl port-forward", e);
        }
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
        if (tunnel != null) {
            tunnel.destroy();
            tunnel = null;
        }
    }
}
