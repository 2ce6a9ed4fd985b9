// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.controlplane.access.Caller;
import dev.dunlin.controlplane.access.Role;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.Round;
import dev.dunlin.controlplane.observe.ClusterPoller;
import dev.dunlin.controlplane.v1.ConsoleServiceGrpc;
import dev.dunlin.controlplane.v1.ConsoleSession;
import dev.dunlin.controlplane.v1.ConsoleUpdate;
import dev.dunlin.controlplane.v1.GetRecentLoadRequest;
import dev.dunlin.controlplane.v1.GetSessionRequest;
import dev.dunlin.controlplane.v1.ListClientsRequest;
import dev.dunlin.controlplane.v1.ListClientsResponse;
import dev.dunlin.controlplane.v1.ListSlowCommandsRequest;
import dev.dunlin.controlplane.v1.ListSlowCommandsResponse;
import dev.dunlin.controlplane.v1.MetricSample;
import dev.dunlin.controlplane.v1.RecentLoad;
import dev.dunlin.controlplane.v1.WatchConsoleRequest;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.run.WorkflowRunner;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/// `ConsoleService` of the API.
public final class ConsoleService extends ConsoleServiceGrpc.ConsoleServiceImplBase {
    /// How often a watch checks whether there is a new poll.
    private static final long CHECK_MS = 200;

    private final Changes changes;
    private final ClusterPoller poller;
    private final ConsoleFeed feed;
    private final SharedLoad load;
    private final SlowCommands slowCommands;
    private final NodeClients clients;
    private final Supplier<ConsoleSession> served;

    /// Subscribes to the polls of `poller`.
    ///
    /// @param upkeep as for [ClusterService]
    /// @param served the part of a session that is the same for all callers
    public ConsoleService(
            Changes changes,
            WorkflowRunner runner,
            ClusterPoller poller,
            Supplier<Advice> upkeep,
            NodeClient client,
            Supplier<ConsoleSession> served) {
        this.changes = changes;
        this.poller = poller;
        this.served = served;
        var round = new Round(Executors::newVirtualThreadPerTaskExecutor);
        feed = new ConsoleFeed(changes, runner, poller, upkeep, client, round);
        load = new SharedLoad(changes);
        slowCommands = new SlowCommands(client, round);
        clients = new NodeClients(client);
        poller.onPoll(feed::onPoll);
    }

    @Override
    public void getSession(GetSessionRequest request, StreamObserver<ConsoleSession> observer) {
        Caller caller = AccessInterceptor.currentCall().caller();
        Replies.unary(
                observer,
                () ->
                        served.get().toBuilder()
                                .setCaller(caller.name())
                                .setRole(caller.role().word())
                                .build());
    }

    @Override
    public void watch(WatchConsoleRequest request, StreamObserver<ConsoleUpdate> observer) {
        var stream = new LatestStream<>(observer);
        stream.run(() -> {
            long sentMs = 0;
            long sampleMs = 0;
            while (stream.awaitReady()) {
                ConsoleUpdate update = feed.latest();
                if (update.getTimeMs() != sentMs) {
                    List<MetricSample> samples =
                            feed.samplesAfter(Math.min(sampleMs, update.getTimeMs()));
                    stream.send(update.toBuilder().addAllSamples(samples).build());
                    sentMs = update.getTimeMs();
                    sampleMs = samples.isEmpty() ? sampleMs : samples.getLast().getTimeMs();
                }
                stream.pause(CHECK_MS);
                feed.refresh();
            }
        });
    }

    @Override
    public void getRecentLoad(GetRecentLoadRequest request, StreamObserver<RecentLoad> observer) {
        Replies.unary(observer, () -> load.get(recentSnapshot(), request.getSlotsMax()));
    }

    @Override
    public void listSlowCommands(
            ListSlowCommandsRequest request, StreamObserver<ListSlowCommandsResponse> observer) {
        // Only an admin can read values in any other way.
        boolean withArguments =
                AccessInterceptor.currentCall().caller().role().includes(Role.ADMIN);
        Replies.unary(
                observer,
                () -> slowCommands.read(recentSnapshot().answering(_ -> true), withArguments));
    }

    @Override
    public void listClients(
            ListClientsRequest request, StreamObserver<ListClientsResponse> observer) {
        Replies.unary(
                observer, () -> clients.read(recentSnapshot().topology(), request.getNodeId()));
    }

    private ClusterSnapshot recentSnapshot() throws Refused {
        ClusterSnapshot polled = poller.last().snapshot();
        return polled == null ? changes.snapshot() : polled;
    }
}
