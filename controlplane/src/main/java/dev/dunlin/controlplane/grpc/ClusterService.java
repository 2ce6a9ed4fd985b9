// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.events.EventRecorder;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.v1.ChangeResponse;
import dev.dunlin.controlplane.v1.ClusterIdentity;
import dev.dunlin.controlplane.v1.ClusterServiceGrpc;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.CreateClusterRequest;
import dev.dunlin.controlplane.v1.DurabilityMode;
import dev.dunlin.controlplane.v1.GetStatusRequest;
import dev.dunlin.controlplane.v1.SetClusterNameRequest;
import dev.dunlin.controlplane.v1.WatchStatusRequest;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.ClusterNames;
import dev.dunlin.controlplane.workflow.ClusterObservation;
import dev.dunlin.controlplane.workflow.Creations;
import dev.dunlin.controlplane.workflow.plan.DurabilityChoice;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.run.WorkflowRunner;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// `ClusterService` of the API.
public final class ClusterService extends ClusterServiceGrpc.ClusterServiceImplBase {
    private static final int INTERVAL_MS_DEFAULT = 1_000;
    private static final int INTERVAL_MS_MIN = 200;
    private static final int INTERVAL_MS_MAX = 60_000;

    private final Changes changes;
    private final WorkflowRunner runner;
    private final EventRecorder events;
    private final Supplier<Advice> upkeep;

    /// `upkeep` returns what is being done to keep the cluster in its wanted state; empty text
    /// without a reconciler.
    public ClusterService(
            Changes changes, WorkflowRunner runner, EventRecorder events, Supplier<Advice> upkeep) {
        this.changes = changes;
        this.runner = runner;
        this.events = events;
        this.upkeep = upkeep;
    }

    @Override
    public void create(CreateClusterRequest request, StreamObserver<ChangeResponse> observer) {
        Replies.unary(
                observer,
                () -> {
                    var addresses = addresses(request.getAddressesList());
                    return ChangeCalls.run(
                            changes,
                            request.getOptions(),
                            () ->
                                    new Creations(changes)
                                            .create(
                                                    addresses,
                                                    request.getReplicasPerShard(),
                                                    request.getAcceptNoFailover(),
                                                    new DurabilityChoice.Request(
                                                            durability(request),
                                                            request.getKeepDirectives())));
                });
    }

    private static @Nullable Durability durability(CreateClusterRequest request) throws Refused {
        return switch (request.getLossless()
                ? DurabilityMode.DURABILITY_MODE_LOSSLESS
                : request.getDurability()) {
            case DURABILITY_MODE_UNSPECIFIED -> null;
            case DURABILITY_MODE_ASYNC -> Durability.ASYNC;
            case DURABILITY_MODE_LOSSLESS -> Durability.LOSSLESS;
            case UNRECOGNIZED ->
                    throw new Refused(
                            Refused.Code.INVALID,
                            "the mode must be lossless or async",
                            clusterctl("create --help"));
        };
    }

    @Override
    public void setName(SetClusterNameRequest request, StreamObserver<ClusterIdentity> observer) {
        Replies.unary(
                observer,
                () -> {
                    var named = new ClusterNames(changes).rename(request.getName());
                    events.ordered(
                            "cluster " + named.label(),
                            named.name().isEmpty() ? "removal of the name" : "new name",
                            AccessInterceptor.currentCall().who());
                    return ProtoMapper.identity(named);
                });
    }

    static List<HostPort> addresses(List<String> texts) throws Refused {
        var addresses = new ArrayList<HostPort>();
        for (String text : texts) {
            addresses.add(address(text));
        }
        return addresses;
    }

    static HostPort address(String text) throws Refused {
        HostPort address = HostPort.parse(text);
        if (address == null) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "not an address: \"" + text + "\"; wanted HOST:PORT",
                    clusterctl("status"));
        }
        return address;
    }

    @Override
    public void getStatus(GetStatusRequest request, StreamObserver<ClusterStatus> observer) {
        Replies.unary(observer, () -> status(changes.snapshot()));
    }

    private ClusterStatus status(ClusterSnapshot first) throws Refused {
        var observed = ClusterObservation.confirmed(changes, first);
        ClusterSnapshot snapshot = observed.snapshot();
        return ProtoMapper.status(
                snapshot,
                observed.findings(),
                runner.running(),
                upkeep.get(),
                changes.drained(snapshot));
    }

    @Override
    public void watchStatus(WatchStatusRequest request, StreamObserver<ClusterStatus> observer) {
        int intervalMs =
                request.getIntervalMs() == 0
                        ? INTERVAL_MS_DEFAULT
                        : Math.clamp(request.getIntervalMs(), INTERVAL_MS_MIN, INTERVAL_MS_MAX);
        var stream = new LatestStream<>(observer);
        stream.run(() -> {
            ClusterStatus sent = ClusterStatus.getDefaultInstance();
            while (stream.awaitReady()) {
                ClusterStatus now;
                try {
                    now = status(changes.promptSnapshot());
                } catch (Refused e) {
                    // A slow node must not end the watch, even if it is the only one.
                    if (!NodeException.isLate(e)) {
                        throw e;
                    }
                    now = sent;
                }
                if (!now.equals(sent)) {
                    stream.send(now);
                    sent = now;
                }
                stream.pause(intervalMs);
            }
        });
    }
}
