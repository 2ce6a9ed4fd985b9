// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.discovery.Leads;
import dev.dunlin.base.file.DataFiles;
import dev.dunlin.base.http.HttpPages;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.controlplane.console.ConsoleOptions;
import dev.dunlin.controlplane.console.ConsoleRoute;
import dev.dunlin.controlplane.console.ConsoleServer;
import dev.dunlin.controlplane.console.JsonGateway;
import dev.dunlin.controlplane.events.EventLog;
import dev.dunlin.controlplane.events.EventRecorder;
import dev.dunlin.controlplane.grpc.AccessInterceptor;
import dev.dunlin.controlplane.grpc.AccessService;
import dev.dunlin.controlplane.grpc.CallMetrics;
import dev.dunlin.controlplane.grpc.CheckService;
import dev.dunlin.controlplane.grpc.ClusterService;
import dev.dunlin.controlplane.grpc.ConfigurationService;
import dev.dunlin.controlplane.grpc.ConsoleService;
import dev.dunlin.controlplane.grpc.DurabilityService;
import dev.dunlin.controlplane.grpc.EventService;
import dev.dunlin.controlplane.grpc.FailoverService;
import dev.dunlin.controlplane.grpc.LoadService;
import dev.dunlin.controlplane.grpc.MaintenanceService;
import dev.dunlin.controlplane.grpc.NodeCalls;
import dev.dunlin.controlplane.grpc.NodeService;
import dev.dunlin.controlplane.grpc.PendingConnections;
import dev.dunlin.controlplane.grpc.PlanService;
import dev.dunlin.controlplane.grpc.WorkflowService;
import dev.dunlin.controlplane.nodeclient.ClusterReader;
import dev.dunlin.controlplane.nodeclient.Credentials;
import dev.dunlin.controlplane.nodeclient.LettuceNodeClient;
import dev.dunlin.controlplane.nodeclient.Round;
import dev.dunlin.controlplane.nodeclient.StallReader;
import dev.dunlin.controlplane.observe.ClusterMetrics;
import dev.dunlin.controlplane.observe.ClusterPoller;
import dev.dunlin.controlplane.observe.ControlPlanePages;
import dev.dunlin.controlplane.observe.Gauges;
import dev.dunlin.controlplane.observe.SecretMetrics;
import dev.dunlin.controlplane.observe.WorkflowMetrics;
import dev.dunlin.controlplane.reconcile.Layout;
import dev.dunlin.controlplane.reconcile.Platform;
import dev.dunlin.controlplane.reconcile.Reconciler;
import dev.dunlin.controlplane.secrets.Renewals;
import dev.dunlin.controlplane.v1.ConsoleSession;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.context.Pacer;
import dev.dunlin.controlplane.workflow.context.RetryPolicy;
import dev.dunlin.controlplane.workflow.journal.WorkflowStore;
import dev.dunlin.controlplane.workflow.known.KnownNodes;
import dev.dunlin.controlplane.workflow.plan.PlanCache;
import dev.dunlin.controlplane.workflow.run.WorkflowRunner;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Puts the control plane together. Read it from top to bottom to see how it starts.
///
/// A service resumes unfinished workflows before it answers the first call. The process may die at any
/// moment: every accepted workflow is in the journal, and all other state is read from the nodes.
public final class ControlPlane implements AutoCloseable {
    private static final long STOP_SECONDS = 2;

    /// Far more than any request needs.
    private static final int MESSAGE_BYTES_MAX = 4 * 1024 * 1024;

    private final LettuceNodeClient client;
    private final WorkflowStore store;
    private final WorkflowRunner runner;
    private final HealthStatusManager health = new HealthStatusManager();
    private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
    private final Server server;
    private final Optional<Reconciler> reconciler;
    private final Renewals renewals;
    private final Optional<PendingConnections> pendingConnections;
    private final ClusterPoller poller;
    private final ConfigurationService configuration;
    private @Nullable HttpPages pages;
    private volatile @Nullable ConsoleServer console;
    private volatile boolean ready;

    /// What is needed to keep a cluster in its wanted state: the layout, and the platform that runs
    /// its nodes.
    public record DesiredState(Layout layout, Platform platform) {}

    /// @param leads those of the command that it runs in; null for a service
    private ControlPlane(
            Path dataDirectory,
            List<HostPort> seeds,
            NodeLogin login,
            GrpcListener listener,
            Renewals renewals,
            @Nullable InetSocketAddress httpAddress,
            @Nullable ConsoleOptions consoleOptions,
            Optional<DesiredState> desiredState,
            @Nullable Leads leads)
            throws IOException {
        this.renewals = renewals;
        pendingConnections = listener.pendingConnections();
        var credentials = Credentials.of(login, renewals);
        DataFiles.createDirectories(dataDirectory);
        store = new WorkflowStore(dataDirectory.resolve("workflows"));
        client = new LettuceNodeClient(credentials);
        var known =
                new KnownNodes(
                        dataDirectory,
                        seeds,
                        new ClusterReader(client, Executors::newVirtualThreadPerTaskExecutor));
        runner =
                new WorkflowRunner(
                        store,
                        client,
                        known,
                        Pacer.SYSTEM,
                        RetryPolicy.DEFAULT,
                        Thread.ofVirtual().factory());
        var changes = new Changes(client, known, new PlanCache(), runner);
        reconciler =
                desiredState.map(wanted ->
                        new Reconciler(
                                wanted.layout(),
                                client,
                                known,
                                changes,
                                runner,
                                wanted.platform(),
                                Pacer.SYSTEM,
                                Executors::newVirtualThreadPerTaskExecutor));
        var eventLog = new EventLog(dataDirectory);
        var stalls = new StallReader(client, new Round(Executors::newVirtualThreadPerTaskExecutor));
        var events = new EventRecorder(eventLog, System::currentTimeMillis, stalls::read);
        poller = new ClusterPoller(changes, runner, events);
        client.onConnectionLost(poller::connectionLost);
        runner.onChange(workflow -> {
            events.workflowChanged(workflow);
            if (workflow.state().ended()) {
                poller.pollSoon();
            }
        });
        AccessInterceptor access = listener.access();
        configuration = new ConfigurationService(changes);
        List<BindableService> services =
                List.of(
                        new ClusterService(
                                changes,
                                runner,
                                events,
                                () -> reconciler.map(Reconciler::advice).orElse(Advice.of())),
                        new NodeService(
                                changes,
                                new NodeCalls(
                                        client,
                                        new Round(Executors::newVirtualThreadPerTaskExecutor),
                                        events)),
                        new AccessService(access),
                        new PlanService(changes),
                        new WorkflowService(changes, runner, access, events),
                        configuration,
                        new MaintenanceService(changes, reconciler.isPresent()),
                        new LoadService(changes),
                        new EventService(eventLog, poller::poll, () -> poller.last().snapshot()),
                        new FailoverService(changes),
                        new DurabilityService(changes),
                        new CheckService(changes, runner, client, eventLog),
                        health.getHealthService(),
                        ProtoReflectionServiceV1.newInstance());
        ServerBuilder<?> builder = listener.builder();
        var guarded = new ArrayList<>(services.stream().map(access::guard).toList());
        var served = new CompletableFuture<ConsoleSession>();
        if (consoleOptions != null) {
            guarded.add(
                    access.guard(
                            new ConsoleService(
                                    changes,
                                    runner,
                                    poller,
                                    () -> reconciler.map(Reconciler::advice).orElse(Advice.of()),
                                    client,
                                    served::join)));
        }
        guarded.forEach(builder::addService);
        CallMetrics callMetrics = null;
        if (httpAddress != null) {
            var registry = new PrometheusRegistry();
            pages =
                    new HttpPages(
                            "--http-listen",
                            httpAddress,
                            new ControlPlanePages(registry, () -> ready));
            var gauges = new Gauges(registry);
            ClusterMetrics.register(gauges, poller);
            WorkflowMetrics.register(gauges, runner);
            SecretMetrics.register(gauges, renewals, listener.tls(), credentials.tls());
            callMetrics = new CallMetrics(registry);
            builder.addStreamTracerFactory(callMetrics);
        }
        server = builder.executor(calls).maxInboundMessageSize(MESSAGE_BYTES_MAX).build();
        if (leads == null) {
            runner.resume();
        } else {
            known.preferSeeds(leads);
            runner.leaveInterrupted();
        }
        if (consoleOptions != null) {
            console =
                    new ConsoleServer(
                            consoleOptions,
                            pendingConnections.orElseThrow(),
                            listener.tls(),
                            new JsonGateway(guarded, calls, callMetrics));
        }
        server.start();
        if (consoleOptions != null) {
            served.complete(
                    ConsoleRoute.of(consoleOptions, port(), listener.tls() != null).toBuilder()
                            .setPort(consolePort())
                            .build());
        }
        if (leads == null) {
            poller.start();
        }
        reconciler.ifPresent(Reconciler::start);
        ready = true;
    }

    /// Starts a control plane that listens where `options` say.
    ///
    /// Throws [IOException] when a port is taken, a file is unusable, or another control plane uses
    /// the directory.
    public static ControlPlane listen(Options options, Optional<DesiredState> desiredState)
            throws IOException {
        var renewals = new Renewals();
        try {
            return new ControlPlane(
                    options.dataDirectory(),
                    options.seeds(),
                    options.login(),
                    GrpcListener.of(options, renewals),
                    renewals,
                    options.httpListen(),
                    options.console(),
                    desiredState,
                    null);
        } catch (IOException e) {
            renewals.close();
            throw e;
        }
    }

    /// Starts a control plane that only this process can reach, under `name`.
    static ControlPlane inProcess(
            String name, Path dataDirectory, List<HostPort> seeds, NodeLogin login, Leads leads)
            throws IOException {
        var renewals = new Renewals();
        try {
            return new ControlPlane(
                    dataDirectory,
                    seeds,
                    login,
                    GrpcListener.inProcess(name),
                    renewals,
                    null,
                    null,
                    Optional.empty(),
                    leads);
        } catch (IOException e) {
            renewals.close();
            throw e;
        }
    }

    ConfigurationService configuration() {
        return configuration;
    }

    /// {@return the port it listens on, -1 in-process}
    public int port() {
        return server.getPort();
    }

    /// {@return the port of the console, 0 without one}
    public int consolePort() {
        ConsoleServer served = console;
        return served == null ? 0 : served.port();
    }

    /// Waits until it is closed.
    public void awaitTermination() throws InterruptedException {
        server.awaitTermination();
    }

    /// Stops. Running workflows are resumed at the next start.
    @Override
    public void close() {
        ready = false;
        health.enterTerminalState();
        Optional.ofNullable(console).ifPresent(ConsoleServer::close);
        poller.close();
        reconciler.ifPresent(Reconciler::close);
        runner.close();
        server.shutdown();
        try {
            if (!server.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
                server.shutdownNow();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            server.shutdownNow();
        }
        calls.shutdownNow();
        pendingConnections.ifPresent(PendingConnections::close);
        client.close();
        renewals.close();
        if (pages != null) {
            pages.close();
        }
        try {
            store.close();
        } catch (IOException e) {
            throw new IllegalStateException("cannot release the journal", e);
        }
    }
}
