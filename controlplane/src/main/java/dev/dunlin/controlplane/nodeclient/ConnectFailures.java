// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.NodeException.Fact;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import io.lettuce.core.RedisCommandTimeoutException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.ConnectException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/// Tells why a connection to a node did not come about, and which option may help.
final class ConnectFailures {
    private static final String CAUSE_LOST = "RedisHandshakeHandler not registered";
    private static final int TRIES_MAX = 3;

    private ConnectFailures() {}

    /// Connects again if Lettuce has lost the cause of a failure. It does so if the handshake fails
    /// before the calling thread has begun to wait for it. A wrong password must not be missed.
    static <T> CompletableFuture<T> withCause(Supplier<CompletableFuture<T>> connect) {
        CompletableFuture<T> result = connect.get();
        for (int tries = 1; tries < TRIES_MAX; tries++) {
            result =
                    result.exceptionallyCompose(e ->
                            rootText(e).equals(CAUSE_LOST)
                                    ? connect.get()
                                    : CompletableFuture.failedFuture(e));
        }
        return result;
    }

    /// {@return whether a running node has refused PING, because it loads, is busy, has no current data or cannot write its files}
    static boolean isStateOfNode(HostPort node, Throwable error) {
        var reply = NodeException.replied(node, rootText(error));
        return reply.reason() == Reason.LOADING || reply.shows(Fact.CANNOT_WRITE);
    }

    static NodeException explain(HostPort node, Throwable error, boolean tls) {
        String text = rootText(error);
        if (text.startsWith("Invalid first byte")) {
            return new NodeException(
                    node,
                    Reason.UNREACHABLE,
                    "this is not a node: the answer is not in the Redis protocol",
                    "check the port; a control plane is named with --server, not with --seed");
        }
        if (has(error, RedisCommandTimeoutException.class)) {
            return new NodeException(
                    node,
                    Reason.UNREACHABLE,
                    "it accepts connections, but does not answer",
                    advice(error, tls),
                    Set.of(Fact.HUNG));
        }
        // The JDK and Netty throw this class for other failures too, so only the system's text
        // tells them apart.
        if (has(error, ConnectException.class) && text.contains("Connection refused")) {
            return new NodeException(node, Reason.UNREACHABLE, text, Fact.CONNECTION_REFUSED);
        }
        var replied = NodeException.replied(node, text);
        return replied.reason() == Reason.DENIED
                ? replied
                : new NodeException(
                        node,
                        Reason.UNREACHABLE,
                        text,
                        advice(error, tls),
                        NodeException.factsOf(text));
    }

    private static String advice(Throwable error, boolean tls) {
        String text = rootText(error).toLowerCase(Locale.ROOT);
        boolean hungUp =
                Stream.of("reset", "closed", "disconnected", "broken pipe")
                        .anyMatch(text::contains);
        if (!tls) {
            return hungUp ? "if that is a TLS port, add --node-tls-ca FILE" : "";
        }
        if (has(error, CertificateException.class)) {
            return "check that the node's certificate is valid, and signed by a CA in --node-tls-ca";
        }
        if (has(error, SslHandshakeTimeoutException.class)
                || has(error, RedisCommandTimeoutException.class)) {
            return "check that the node runs, and that this is its tls-port";
        }
        return hungUp || has(error, SSLException.class)
                ? "check that this is the node's tls-port, and give a certificate that it trusts with --node-tls-cert FILE --node-tls-key FILE"
                : "";
    }

    private static boolean has(Throwable error, Class<? extends Throwable> kind) {
        return kind.isInstance(error) || (error.getCause() != null && has(error.getCause(), kind));
    }

    static String rootText(Throwable error) {
        Throwable root = error;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String text = root.getMessage();
        return text == null ? root.getClass().getSimpleName() : text;
    }
}
