// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static dev.dunlin.controlplane.nodeclient.ConnectFailures.rootText;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.discovery.PortRules;
import dev.dunlin.base.secrets.TlsMaterial;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.SslVerifyMode;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.ProtocolKeyword;
import io.lettuce.core.protocol.ProtocolVersion;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.DefaultClientResources;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The connections to nodes: one for each database of a node that is used, kept until it breaks. A
/// new one takes the credentials of that moment.
///
/// A connection that failed or timed out is closed, because a late reply would be taken for the
/// reply to the next command. The next call opens a new one. Lettuce's own reconnecting is off: the
/// steps decide what to do after a failure.
///
/// Thread: any.
final class NodeConnections implements AutoCloseable {
    static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final int QUEUE_COMMANDS_MAX = 20_000;

    /// Keys and values are sent and received as raw bytes.
    static final ByteArrayCodec CODEC = ByteArrayCodec.INSTANCE;

    private final ClientResources resources;
    private final RedisClient client;

    /// For a node that refuses PING because of its state. It still answers INFO and CLUSTER.
    private final RedisClient clientWithoutPing;

    private final Map<Place, CompletableFuture<StatefulRedisConnection<byte[], byte[]>>>
            connections = new ConcurrentHashMap<>();

    /// The connections that are past their login. One that a node refuses is not lost.
    private final Set<RedisChannelHandler<?, ?>> established = ConcurrentHashMap.newKeySet();

    /// A database of a node. The database belongs to the connection, which all threads share.
    private record Place(HostPort node, int database) {}

    private final Credentials credentials;

    NodeConnections(Credentials credentials) {
        this.credentials = credentials;
        resources =
                DefaultClientResources.builder()
                        .addressResolverGroup(new SystemResolvers())
                        .ioThreadPoolSize(2)
                        .computationThreadPoolSize(2)
                        .build();
        client = RedisClient.create(resources);
        client.setOptions(
                ClientOptions.builder()
                        .autoReconnect(false)
                        .sslOptions(sslOptions(credentials.tls()))
                        .protocolVersion(ProtocolVersion.RESP2)
                        .requestQueueSize(QUEUE_COMMANDS_MAX)
                        .disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS)
                        .socketOptions(
                                SocketOptions.builder().connectTimeout(CONNECT_TIMEOUT).build())
                        .build());
        clientWithoutPing = RedisClient.create(resources);
        clientWithoutPing.setOptions(
                client.getOptions().mutate().pingBeforeActivateConnection(false).build());
    }

    /// Runs `listener`, which must not block, whenever a connection ends that we have not closed.
    void onLoss(Runnable listener) {
        var states =
                new RedisConnectionStateListener() {
                    @Override
                    public void onRedisDisconnected(RedisChannelHandler<?, ?> connection) {
                        if (established.remove(connection) && !connection.isClosed()) {
                            listener.run();
                        }
                    }

                    @Override
                    public void onRedisConnected(
                            RedisChannelHandler<?, ?> connection, SocketAddress address) {
                        established.add(connection);
                    }
                };
        client.addListener(states);
        clientWithoutPing.addListener(states);
    }

    private static SslOptions sslOptions(@Nullable Supplier<TlsMaterial> tls) {
        var options = SslOptions.builder().jdkSslProvider().handshakeTimeout(COMMAND_TIMEOUT);
        if (tls != null) {
            // Lettuce builds a context for each connection.
            options.sslContext(context -> {
                TlsMaterial now = tls.get();
                context.keyManager(now.keyManagers()).trustManager(now.trustManagers());
            });
        }
        return options.build();
    }

    <T> T ask(
            HostPort node,
            ProtocolKeyword command,
            CommandOutput<byte[], byte[], T> output,
            CommandArgs<byte[], byte[]> args)
            throws NodeException {
        var connection = to(node, 0);
        return await(
                node, connection, send(node, connection, command, output, args), COMMAND_TIMEOUT);
    }

    /// {@return the connection to a database of the node, which all threads share}
    StatefulRedisConnection<byte[], byte[]> to(HostPort node, int database) throws NodeException {
        var connecting =
                connections.compute(
                        new Place(node, database),
                        (place, known) ->
                                known != null && isGood(known)
                                        ? known
                                        : logIn(place, credentials.passwords().get().all()));
        return connected(node, connecting);
    }

    /// {@return a new connection to the node, which the caller closes}
    StatefulRedisConnection<byte[], byte[]> open(HostPort node) throws NodeException {
        return open(node, credentials.passwords().get().all());
    }

    /// {@return the same, for a connection that has only sent PING}
    StatefulRedisConnection<byte[], byte[]> openWithoutLogin(HostPort node) throws NodeException {
        return open(node, List.of());
    }

    private StatefulRedisConnection<byte[], byte[]> open(HostPort node, List<String> passwords)
            throws NodeException {
        var connecting = logIn(new Place(node, 0), passwords);
        try {
            return connected(node, connecting);
        } catch (NodeException e) {
            // After a timeout it may still connect.
            var _ = connecting.thenAccept(StatefulRedisConnection::closeAsync);
            throw e;
        }
    }

    private StatefulRedisConnection<byte[], byte[]> connected(
            HostPort node, CompletableFuture<StatefulRedisConnection<byte[], byte[]>> connecting)
            throws NodeException {
        try {
            return connecting.get(
                    CONNECT_TIMEOUT.plus(COMMAND_TIMEOUT).toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            throw new NodeException(node, Reason.UNREACHABLE, "connect timed out");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new NodeException(node, Reason.UNREACHABLE, "interrupted while connecting");
        } catch (ExecutionException e) {
            throw ConnectFailures.explain(node, e, credentials.tls() != null);
        }
    }

    private static boolean isGood(
            CompletableFuture<StatefulRedisConnection<byte[], byte[]>> connecting) {
        return switch (connecting.state()) {
            case RUNNING -> true;
            case SUCCESS -> connecting.resultNow().isOpen();
            case FAILED, CANCELLED -> false;
        };
    }

    private CompletableFuture<StatefulRedisConnection<byte[], byte[]>> logIn(
            Place place, List<String> passwords) {
        if (passwords.isEmpty()) {
            return connect(place, "");
        }
        return connect(place, passwords.getFirst())
                .exceptionallyCompose(e -> {
                    var refusal = NodeException.replied(place.node(), rootText(e));
                    if (refusal.wantsNoPassword()) {
                        return connect(place, "");
                    }
                    if (refusal.isWrongPassword() && passwords.size() > 1) {
                        return logIn(place, passwords.subList(1, passwords.size()));
                    }
                    return refusal.isWrongPassword() && !credentials.user().isEmpty()
                            ? toSentinelPort(place)
                                    .exceptionallyCompose(_ -> CompletableFuture.failedFuture(e))
                            : CompletableFuture.failedFuture(e);
                });
    }

    /// A Sentinel port does not know the nodes' users, and usually needs no login. It fails for any other port.
    private CompletableFuture<StatefulRedisConnection<byte[], byte[]>> toSentinelPort(Place place) {
        return connect(place, "")
                .thenCompose(connection ->
                        connection
                                .async()
                                .info("server")
                                .toCompletableFuture()
                                .orTimeout(COMMAND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                                .handle((info, _) -> {
                                    if (info != null
                                            && PortRules.isSentinelPort(Info.parse(info))) {
                                        return connection;
                                    }
                                    var _ = connection.closeAsync();
                                    throw new RedisException("not a Sentinel port");
                                }));
    }

    private CompletableFuture<StatefulRedisConnection<byte[], byte[]>> connect(
            Place place, String password) {
        // Lettuce opens a connection with AUTH, or without a password with PING.
        return ConnectFailures.withCause(() -> connectOnce(client, place, password))
                .exceptionallyCompose(e ->
                        password.isEmpty() && ConnectFailures.isStateOfNode(place.node(), e)
                                ? connectOnce(clientWithoutPing, place, password)
                                : CompletableFuture.failedFuture(e));
    }

    private CompletableFuture<StatefulRedisConnection<byte[], byte[]>> connectOnce(
            RedisClient with, Place place, String password) {
        try {
            var uri =
                    RedisURI.builder()
                            .withHost(place.node().host())
                            .withPort(place.node().port())
                            .withDatabase(place.database())
                            .withSsl(credentials.tls() != null)
                            // Nodes are reached by address. As between nodes, only the CA is
                            // verified.
                            .withVerifyPeer(SslVerifyMode.CA)
                            // Without these Lettuce sends no CLIENT SETINFO, which needs a right.
                            .withLibraryName("")
                            .withLibraryVersion("")
                            .withTimeout(COMMAND_TIMEOUT);

            if (!password.isEmpty() && credentials.user().isEmpty()) {
                uri.withPassword(password.toCharArray());
            } else if (!password.isEmpty()) {
                uri.withAuthentication(credentials.user(), password.toCharArray());
            }
            return with.connectAsync(CODEC, uri.build()).toCompletableFuture();
        } catch (RedisException | IllegalStateException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    <T> RedisFuture<T> send(
            HostPort node,
            StatefulRedisConnection<byte[], byte[]> connection,
            ProtocolKeyword command,
            CommandOutput<byte[], byte[], T> output,
            CommandArgs<byte[], byte[]> args)
            throws NodeException {
        try {
            // Nothing may come between another thread's ASKING and its command.
            synchronized (connection) {
                return connection.async().dispatch(command, output, args);
            }
        } catch (RedisException e) {
            connection.close();
            throw new NodeException(node, Reason.UNREACHABLE, rootText(e));
        }
    }

    <T> T await(
            HostPort node,
            StatefulRedisConnection<byte[], byte[]> connection,
            RedisFuture<T> future,
            Duration timeout)
            throws NodeException {
        try {
            return future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            connection.close();
            throw new NodeException(
                    node, Reason.TIMEOUT, "no answer in " + timeout.toMillis() + " ms");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            connection.close();
            throw new NodeException(node, Reason.TIMEOUT, "interrupted while waiting");
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof RedisCommandExecutionException) {
                String text = String.valueOf(cause.getMessage());
                if (text.startsWith("NOAUTH")) {
                    // The node has got a password since; the next connection logs in.
                    connection.close();
                }
                throw NodeException.replied(node, text);
            }
            connection.close();
            throw new NodeException(node, Reason.UNREACHABLE, rootText(e));
        }
    }

    @Override
    public void close() {
        connections.clear();
        client.shutdown(Duration.ZERO, CONNECT_TIMEOUT);
        clientWithoutPing.shutdown(Duration.ZERO, CONNECT_TIMEOUT);
        resources
                .shutdown(0, CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly();
    }
}
