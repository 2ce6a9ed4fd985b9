// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.v1.ChangeResponse;
import dev.dunlin.controlplane.v1.ClusterSize;
import dev.dunlin.controlplane.v1.DrainRequest;
import dev.dunlin.controlplane.v1.MaintenanceServiceGrpc;
import dev.dunlin.controlplane.v1.NodesNeeded;
import dev.dunlin.controlplane.v1.ReplaceNodeRequest;
import dev.dunlin.controlplane.v1.RestartRequest;
import dev.dunlin.controlplane.v1.ScaleRequest;
import dev.dunlin.controlplane.v1.UncordonRequest;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.Maintenance;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.RollingRestart;
import dev.dunlin.controlplane.workflow.plan.Scale;
import io.grpc.stub.StreamObserver;
import java.util.List;

/// `MaintenanceService` of the API.
public final class MaintenanceService extends MaintenanceServiceGrpc.MaintenanceServiceImplBase {
    private final Changes changes;
    private final Maintenance maintenance;
    private final boolean reconciled;

    /// @param reconciled whether a reconciler decides which nodes there are, and restarts them
    public MaintenanceService(Changes changes, boolean reconciled) {
        this.changes = changes;
        this.maintenance = new Maintenance(changes);
        this.reconciled = reconciled;
    }

    private void requireNoReconciler(String instead) throws Refused {
        if (reconciled) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "this control plane has --ensure-shards, as on Kubernetes, so it manages the nodes by itself",
                    "on Kubernetes: "
                            + instead
                            + "; elsewhere, restart the control plane without its --ensure options");
        }
    }

    @Override
    public void restart(RestartRequest request, StreamObserver<ChangeResponse> observer) {
        Replies.unary(
                observer,
                () -> {
                    requireNoReconciler(
                            "kubectl rollout restart statefulset -l app.kubernetes.io/instance=RELEASE");
                    return ChangeCalls.run(
                            changes,
                            request.getOptions(),
                            () ->
                                    maintenance.restart(
                                            request.getTargetsList(),
                                            new RollingRestart.Options(
                                                    request.getSettleMs(),
                                                    request.getAllowDowntime(),
                                                    request.getAcceptChanges())));
                });
    }

    @Override
    public void drain(DrainRequest request, StreamObserver<ChangeResponse> observer) {
        Replies.unary(
                observer,
                () -> {
                    requireNoReconciler(
                            "kubectl drain NODE (a primary hands over when its pod is evicted)");
                    return ChangeCalls.run(
                            changes,
                            request.getOptions(),
                            () -> maintenance.drain(request.getTarget(), request.getSettleMs()));
                });
    }

    @Override
    public void uncordon(UncordonRequest request, StreamObserver<ChangeResponse> observer) {
        Replies.unary(
                observer,
                () ->
                        ChangeCalls.run(
                                changes,
                                request.getOptions(),
                                () -> maintenance.uncordon(request.getTarget())));
    }

    @Override
    public void replace(ReplaceNodeRequest request, StreamObserver<ChangeResponse> observer) {
        Replies.unary(
                observer,
                () -> {
                    requireNoReconciler(
                            "kubectl delete pod POD (with its volume claim, if the volume is to be replaced too)");
                    HostPort address = ClusterService.address(request.getAddress());
                    return ChangeCalls.run(
                            changes,
                            request.getOptions(),
                            () ->
                                    maintenance.replace(
                                            request.getNode(), address, request.getSettleMs()));
                });
    }

    @Override
    public void scale(ScaleRequest request, StreamObserver<ChangeResponse> observer) {
        Replies.unary(
                observer,
                () -> {
                    Scale.Size size = size(request.getSize());
                    List<HostPort> addresses = ClusterService.addresses(request.getAddressesList());
                    return ChangeCalls.run(
                            changes,
                            request.getOptions(),
                            () -> maintenance.scale(size, addresses, request.getSettleMs()));
                });
    }

    @Override
    public void getNodesNeeded(ClusterSize request, StreamObserver<NodesNeeded> observer) {
        Replies.unary(
                observer,
                () ->
                        NodesNeeded.newBuilder()
                                .setCount(maintenance.nodesNeeded(size(request)))
                                .build());
    }

    private Scale.Size size(ClusterSize size) throws Refused {
        requireNoReconciler("helm upgrade --set cluster.shards=N");
        return new Scale.Size(
                size.hasShards() ? size.getShards() : null,
                size.hasReplicasPerShard() ? size.getReplicasPerShard() : null);
    }
}
