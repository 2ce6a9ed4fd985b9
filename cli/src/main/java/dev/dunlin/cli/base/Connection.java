// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdviceCodec;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.discovery.Leads;
import dev.dunlin.base.file.PrivateDirectory;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.base.secrets.TlsMaterial;
import dev.dunlin.cli.remedy.Remedies;
import dev.dunlin.cli.remedy.ReplyRemedies;
import dev.dunlin.controlplane.InProcessControlPlane;
import dev.dunlin.controlplane.v1.CheckServiceGrpc;
import dev.dunlin.controlplane.v1.ClusterServiceGrpc;
import dev.dunlin.controlplane.v1.ConfigurationServiceGrpc;
import dev.dunlin.controlplane.v1.DurabilityServiceGrpc;
import dev.dunlin.controlplane.v1.ErrorDetail;
import dev.dunlin.controlplane.v1.EventServiceGrpc;
import dev.dunlin.controlplane.v1.FailoverServiceGrpc;
import dev.dunlin.controlplane.v1.ListNodesRequest;
import dev.dunlin.controlplane.v1.LoadServiceGrpc;
import dev.dunlin.controlplane.v1.MaintenanceServiceGrpc;
import dev.dunlin.controlplane.v1.NodeHealth;
import dev.dunlin.controlplane.v1.NodeServiceGrpc;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.PlanServiceGrpc;
import dev.dunlin.controlplane.v1.WorkflowServiceGrpc;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// A connection to a control plane: to a running one, or to one inside this process.
public final class Connection implements AutoCloseable {
    /// Only a watch takes longer: a change is answered as soon as it is recorded.
    private static final long CALL_SECONDS = 30;

    /// A connection that is idle for this long is pinged, so that a watch never hangs on a dead
    /// one.
    private static final long KEEP_ALIVE_SECONDS = 20;

    private static final int SEEDS_MAX = 3;

    private static final Metadata.Key<ErrorDetail> DETAIL =
            Metadata.Key.of(
                    "dunlin-error-bin",
                    ProtoUtils.metadataMarshaller(ErrorDetail.getDefaultInstance()));

    /// gRPC reports each failed connection here, with a stack trace; commands report it in one
    /// line. The field keeps the logger, and so its level, from being garbage collected.
    private static final Logger GRPC = Logger.getLogger("io.grpc");

    /// The same for Netty, which also has the connections to the nodes under `--seed`.
    private static final Logger NETTY = Logger.getLogger("io.netty");

    static {
        GRPC.setLevel(Level.OFF);
        NETTY.setLevel(Level.OFF);
        // Otherwise gRPC's copy of Netty would start Logback, which takes long.
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    }

    private final String name;
    private final Channel channel;
    private final AutoCloseable owner;
    private final boolean inProcess;
    private final boolean tls;
    private final Supplier<String> token;
    private Remedies remedies = Remedies.NONE;
    private List<String> seeds = List.of();

    private Connection(
            String name,
            Channel channel,
            AutoCloseable owner,
            boolean inProcess,
            boolean tls,
            Supplier<String> token) {
        this.name = name;
        this.channel = channel;
        this.owner = owner;
        this.inProcess = inProcess;
        this.tls = tls;
        this.token = token;
    }

    /// Connects to the control plane at `HOST:PORT`; errors show on the first call.
    public static Connection toServer(String target, ClientCredentials credentials) {
        var builder =
                NettyChannelBuilder.forTarget(uriOf(target))
                        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
        if (credentials.tls() == null) {
            builder.usePlaintext();
        } else {
            builder.sslContext(sslContext(credentials.tls()));
        }
        if (!credentials.serverName().isEmpty()) {
            builder.overrideAuthority(Hosts.inBrackets(Hosts.canonical(credentials.serverName())));
        }
        // gRPC's own loop would outlive the channel, and the JVM would wait 300 ms for it at exit.
        var loop =
                new MultiThreadIoEventLoopGroup(
                        1,
                        Thread.ofPlatform().name("grpc").daemon().factory(),
                        NioIoHandler.newFactory());
        ManagedChannel channel =
                builder.eventLoopGroup(loop).channelType(NioSocketChannel.class).build();
        var header =
                new TokenHeader(connection -> {
                    if (credentials.token().isEmpty()) {
                        return FoundToken.of(channel, connection);
                    }
                    return credentials.isItsServer().getAsBoolean() ? credentials.token() : "";
                });
        return new Connection(
                target,
                ClientInterceptors.intercept(channel, header),
                () -> {
                    channel.shutdownNow();
                    boolean _ = channel.awaitTermination(1, TimeUnit.SECONDS);
                    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
                },
                false,
                credentials.tls() != null,
                header::latest);
    }

    /// gRPC takes a URI, in whose path the brackets of an IPv6 address must be escaped.
    private static String uriOf(String target) {
        String address = HostPort.canonical(target);
        try {
            URI _ = new URI(null, address, null, null, null).parseServerAuthority();
            return new URI("dns", "", "/" + address, null).toString();
        } catch (URISyntaxException _) {
            throw CliException.usage(
                    "\"" + target + "\" is not a valid host name or IP address with a port",
                    "check --server; an IPv6 address is written like '[::1]:7000'");
        }
    }

    private static SslContext sslContext(TlsMaterial tls) {
        var builder =
                SslContextBuilder.forClient()
                        .keyManager(tls.keyManagers())
                        .trustManager(tls.trustManagers());
        try {
            return GrpcSslContexts.configure(builder, SslProvider.JDK).build();
        } catch (SSLException e) {
            throw new IllegalStateException("the JDK refuses certificates that it has read", e);
        }
    }

    /// Runs a control plane in this process over the cluster of the seeds. One of them must answer.
    public static Connection inProcess(
            List<String> seeds, Path dataDirectory, NodeLogin login, Leads leads) {
        try {
            PrivateDirectory.create(dataDirectory);
            var controlPlane = InProcessControlPlane.start(dataDirectory, seeds, login, leads);
            return new Connection(
                    seeds.getFirst(), controlPlane.channel(), controlPlane, true, false, () -> "");
        } catch (IllegalArgumentException e) {
            throw new CliException(
                    ExitCode.USAGE,
                    String.valueOf(e.getMessage()),
                    "",
                    clusterctl("status --seed 127.0.0.1:7001"));
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    String.valueOf(e.getMessage()),
                    "nothing was changed",
                    "wait for the other clusterctl, or use --server");
        }
    }

    /// {@return the same connection, with the advice in its replies and refusals completed}
    public Connection advising(Remedies chosen) {
        Connection advising = through(new ReplyRemedies(chosen));
        advising.remedies = chosen;
        return advising;
    }

    /// {@return the same connection, whose calls pass the interceptor} Closing either closes both.
    public Connection through(ClientInterceptor interceptor) {
        return new Connection(
                name,
                ClientInterceptors.intercept(channel, interceptor),
                owner,
                inProcess,
                tls,
                token);
    }

    /// {@return the addresses of a few nodes that answer; none if the control plane cannot tell}
    public List<String> seeds() {
        if (seeds.isEmpty()) {
            try {
                seeds =
                        nodes().list(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
                                .filter(node -> node.getHealth() == NodeHealth.NODE_HEALTH_ONLINE)
                                .limit(SEEDS_MAX)
                                .map(node -> HostPort.text(node.getHost(), node.getPort()))
                                .toList();
            } catch (StatusRuntimeException _) {
                // The advice then has a placeholder.
            }
        }
        return seeds;
    }

    /// {@return the address of the control plane, or the first seed}
    String name() {
        return name;
    }

    /// {@return the token that the latest call has sent; empty for none}
    public String token() {
        return token.get();
    }

    public boolean isInProcess() {
        return inProcess;
    }

    /// See [InProcessControlPlane#planRestore]. The connection must be in this process.
    public Plan planRestore(byte[] content, List<String> except) {
        return ((InProcessControlPlane) owner).planRestore(content, except);
    }

    /// {@return the channel, for streams}
    public Channel channel() {
        return channel;
    }

    public ClusterServiceGrpc.ClusterServiceBlockingStub cluster() {
        return ClusterServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public NodeServiceGrpc.NodeServiceBlockingStub nodes() {
        return NodeServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public PlanServiceGrpc.PlanServiceBlockingStub plans() {
        return PlanServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public WorkflowServiceGrpc.WorkflowServiceBlockingStub workflows() {
        return WorkflowServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public FailoverServiceGrpc.FailoverServiceBlockingStub failovers() {
        return FailoverServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public DurabilityServiceGrpc.DurabilityServiceBlockingStub durability() {
        return DurabilityServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public ConfigurationServiceGrpc.ConfigurationServiceBlockingStub configuration() {
        return ConfigurationServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public MaintenanceServiceGrpc.MaintenanceServiceBlockingStub maintenance() {
        return MaintenanceServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public LoadServiceGrpc.LoadServiceBlockingStub load() {
        return LoadServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public EventServiceGrpc.EventServiceBlockingStub events() {
        return EventServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public CheckServiceGrpc.CheckServiceBlockingStub checks() {
        return CheckServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    /// For calls that ask the nodes several times. Each time, a node that hangs takes its whole timeout.
    public CheckServiceGrpc.CheckServiceBlockingStub longChecks() {
        return checks().withDeadlineAfter(6 * CALL_SECONDS, TimeUnit.SECONDS);
    }

    /// {@return what `call` returns}
    ///
    /// Throws [CliException] with the control plane's reason when it refuses.
    public <T> T call(Function<Connection, T> call) {
        try {
            return call.apply(this);
        } catch (StatusRuntimeException e) {
            throw refused(e);
        }
    }

    /// {@return `e` as an exception with a message for the user}
    public CliException refused(StatusRuntimeException e) {
        ErrorDetail detail = detail(e);
        Status.Code code = e.getStatus().getCode();
        if (detail == null) {
            return ForeignProgram.explain(name, e.getStatus())
                    .or(() -> TlsErrors.explain(name, e.getStatus(), tls))
                    .orElseGet(() -> withoutDetail(e, code));
        }
        ExitCode exitCode =
                switch (code) {
                    case INVALID_ARGUMENT -> ExitCode.USAGE;
                    case NOT_FOUND -> ExitCode.NOT_FOUND;
                    case FAILED_PRECONDITION -> ExitCode.PRECONDITION;
                    case PERMISSION_DENIED, UNAUTHENTICATED -> ExitCode.DENIED;
                    default -> ExitCode.FAILED;
                };
        return new CliException(
                exitCode,
                AdviceCodec.decode(detail.getText(), detail.getAdviceList()),
                Advice.of(detail.getStateNow()),
                AdviceCodec.decode(detail.getNextCommand(), detail.getAdviceList()));
    }

    private CliException withoutDetail(StatusRuntimeException e, Status.Code code) {
        if (code == Status.Code.UNAVAILABLE) {
            return new CliException(
                    ExitCode.UNREACHABLE,
                    "no control plane answers at " + name,
                    "nothing was changed by this command",
                    remedies.own().options().containsKey("--context")
                            ? Advice.of("start it, or run the same with --no-control-plane")
                            : Advice.of(
                                    clusterctl("up"),
                                    ", or --server HOST:PORT of a running one, or --seed HOST:PORT of a"
                                            + " node"));
        }
        if (code == Status.Code.DEADLINE_EXCEEDED) {
            return new CliException(
                    ExitCode.TIMED_OUT,
                    "the control plane at " + name + " did not answer in time",
                    "not known",
                    clusterctl("workflow list"));
        }
        if (code == Status.Code.UNIMPLEMENTED) {
            return new CliException(
                    ExitCode.PRECONDITION,
                    "the control plane at "
                            + name
                            + " is older than this clusterctl, and lacks this command",
                    "nothing was changed",
                    "upgrade the control plane, or use --seed HOST:PORT of a node");
        }
        String text = String.valueOf(e.getStatus().getDescription()).lines().findFirst().orElse("");
        if (text.contains("http2")) {
            return new CliException(
                    ExitCode.UNREACHABLE,
                    name + " is not a control plane: another program answers there",
                    "nothing was changed by this command",
                    "if it is a node of the cluster: --seed " + name + " instead of --server");
        }
        return new CliException(
                ExitCode.FAILED,
                "the control plane at " + name + " failed: " + code + " " + text,
                "not known",
                clusterctl("workflow list"));
    }

    private static @Nullable ErrorDetail detail(StatusRuntimeException e) {
        Metadata trailers = e.getTrailers();
        return trailers == null ? null : trailers.get(DETAIL);
    }

    @Override
    public void close() {
        try {
            owner.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            throw new IllegalStateException("cannot close the connection to " + name, e);
        }
    }
}
