// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.controlplane.events.EventLog;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.health.PlaceChecks;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeDetails;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.production.Checklist;
import dev.dunlin.controlplane.support.SupportBundle;
import dev.dunlin.controlplane.v1.CheckServiceGrpc;
import dev.dunlin.controlplane.v1.GetChecklistRequest;
import dev.dunlin.controlplane.v1.GetChecklistResponse;
import dev.dunlin.controlplane.v1.GetSupportBundleRequest;
import dev.dunlin.controlplane.v1.PlaceLoss;
import dev.dunlin.controlplane.v1.RunCheckRequest;
import dev.dunlin.controlplane.v1.RunCheckResponse;
import dev.dunlin.controlplane.v1.SupportBundlePart;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.ConfigurationChanges;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.run.WorkflowRunner;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;

/// `CheckService` of the API.
public final class CheckService extends CheckServiceGrpc.CheckServiceImplBase {
    private final Changes changes;
    private final WorkflowRunner runner;
    private final NodeClient client;
    private final EventLog events;

    public CheckService(
            Changes changes, WorkflowRunner runner, NodeClient client, EventLog events) {
        this.changes = changes;
        this.runner = runner;
        this.client = client;
        this.events = events;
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
                    findings(snapshot, inventory)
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

    private List<Finding> findings(ClusterSnapshot snapshot, Inventory inventory) {
        var findings =
                new ArrayList<>(HealthChecks.run(snapshot, inventory, !runner.running().isEmpty()));
        // A stopped shard holds back the replies that show its configuration.
        if (!new Survivors(snapshot).needsRecovery()) {
            findings.addAll(new ConfigurationChanges(changes).findings(snapshot));
        }
        findings.addAll(PlaceChecks.notes(snapshot));
        return findings;
    }

    @Override
    public void getChecklist(
            GetChecklistRequest request, StreamObserver<GetChecklistResponse> observer) {
        Replies.unary(
                observer,
                () -> {
                    ClusterSnapshot snapshot = changes.snapshot();
                    List<Finding> findings =
                            findings(snapshot, changes.known().inventory(snapshot));
                    var details = NodeDetails.read(client, changes.known().round(), snapshot);
                    return ChecklistMapper.of(snapshot, Checklist.run(snapshot, details, findings));
                });
    }

    @Override
    public void getSupportBundle(
            GetSupportBundleRequest request, StreamObserver<SupportBundlePart> observer) {
        var stream = new LatestStream<>(observer);
        stream.run(() -> {
            for (SupportBundle.Part part : bundle().parts()) {
                if (stream.awaitReady()) {
                    stream.send(
                            SupportBundlePart.newBuilder()
                                    .setSection(part.section())
                                    .setJson(part.json())
                                    .build());
                }
            }
        });
    }

    private SupportBundle bundle() {
        var bundle = new SupportBundle();
        try {
            ClusterSnapshot snapshot = changes.snapshot();
            bundle.addNodes(snapshot, NodeDetails.read(client, changes.known().round(), snapshot));
            findings(snapshot, changes.known().inventory(snapshot)).forEach(bundle::add);
        } catch (Refused e) {
            bundle.addUnreadCluster(changes.known().addresses(), e.text());
        }
        events.latest(_ -> true, SupportBundle.EVENTS_MAX).forEach(bundle::add);
        runner.list(SupportBundle.WORKFLOWS_MAX).forEach(bundle::add);
        return bundle;
    }
}
