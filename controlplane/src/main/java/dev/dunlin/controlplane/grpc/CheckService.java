// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.health.PlaceChecks;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.v1.CheckServiceGrpc;
import dev.dunlin.controlplane.v1.PlaceLoss;
import dev.dunlin.controlplane.v1.RunCheckRequest;
import dev.dunlin.controlplane.v1.RunCheckResponse;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.ConfigurationChanges;
import dev.dunlin.controlplane.workflow.run.WorkflowRunner;
import io.grpc.stub.StreamObserver;

/// `CheckService` of the API.
public final class CheckService extends CheckServiceGrpc.CheckServiceImplBase {
    private final Changes changes;
    private final WorkflowRunner runner;

    public CheckService(Changes changes, WorkflowRunner runner) {
        this.changes = changes;
        this.runner = runner;
    }

    @Override
    public void run(RunCheckRequest request, StreamObserver<RunCheckResponse> observer) {
        Replies.unary(
                observer,
                () -> {
                    ClusterSnapshot snapshot = changes.snapshot();
                    var response =
                            RunCheckResponse.newBuilder()
                                    .setChecksRun(HealthChecks.count(snapshot));
                    DurabilityMapper.of(snapshot).ifPresent(response::setDurability);
                    Inventory inventory = changes.known().inventory(snapshot);
                    response.addAllInventory(InventoryMapper.of(inventory, _ -> true));
                    HealthChecks.run(snapshot, inventory, !runner.running().isEmpty())
                            .forEach(finding -> response.addFindings(ProtoMapper.finding(finding)));
                    // A stopped shard holds back the replies that show its configuration.
                    if (!new Survivors(snapshot).needsRecovery()) {
                        new ConfigurationChanges(changes)
                                .findings(snapshot)
                                .forEach(finding ->
                                        response.addFindings(ProtoMapper.finding(finding)));
                    }
                    PlaceChecks.notes(snapshot)
                            .forEach(finding -> response.addFindings(ProtoMapper.finding(finding)));
                    for (PlaceChecks.Loss loss : PlaceChecks.losses(snapshot)) {
                        response.addPlaces(
                                PlaceLoss.newBuilder()
                                        .setKind(loss.kind())
                                        .setName(loss.name())
                                        .addAllNodes(
                                                loss.nodes().stream()
                                                        .map(ClusterNode::name)
                                                        .toList())
                                        .setStops(loss.stops())
                                        .setStopsAfterFailover(loss.afterFailover()));
                    }
                    return response.build();
                });
    }
}
