// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.controlplane.events.EventLog;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.Findings;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.health.PlaceChecks;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeDetails;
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
import dev.dunlin.controlplane.workflow.Diagnosis;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.run.WorkflowRunner;
import io.grpc.stub.StreamObserver;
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
        Replies.unary(observer, this::check);
    }

    RunCheckResponse check() throws Refused {
        Diagnosis diagnosis = Diagnosis.of(changes);
        ClusterSnapshot snapshot = diagnosis.snapshot();
        Findings findings = diagnosis.findings();
        var response = RunCheckResponse.newBuilder().setChecksRun(Finding.Check.values().length);
        findings.run(
                "in-sync sets",
                () -> {
                    response.setChecksRun(HealthChecks.count(snapshot));
                    DurabilityMapper.of(snapshot).ifPresent(response::setDurability);
                });
        diagnosis
                .inventory()
                .flatMap(copies ->
                        findings.attempt(
                                "list of copies", () -> InventoryMapper.of(copies, _ -> true)))
                .ifPresent(response::addAllInventory);
        findings.run(
                "loss of a machine",
                () ->
                        PlaceChecks.losses(snapshot)
                                .forEach(loss -> response.addPlaces(place(loss))));
        findings.list().forEach(finding -> response.addFindings(ProtoMapper.finding(finding)));
        return response.build();
    }

    private static PlaceLoss place(PlaceChecks.Loss loss) {
        return PlaceLoss.newBuilder()
                .setKind(loss.kind())
                .setName(loss.name())
                .addAllNodes(loss.nodes().stream().map(ClusterNode::name).toList())
                .setStops(loss.stops())
                .setStopsAfterFailover(loss.afterFailover())
                .build();
    }

    @Override
    public void getChecklist(
            GetChecklistRequest request, StreamObserver<GetChecklistResponse> observer) {
        Replies.unary(observer, this::checklist);
    }

    GetChecklistResponse checklist() throws Refused {
        Diagnosis diagnosis = Diagnosis.of(changes);
        ClusterSnapshot snapshot = diagnosis.snapshot();
        List<Finding> findings = diagnosis.findings().list();
        var details = NodeDetails.read(client, changes.known().round(), snapshot);
        return ChecklistMapper.of(snapshot, Checklist.run(snapshot, details, findings));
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

    SupportBundle bundle() {
        var bundle = new SupportBundle();
        bundle.attempt("nodes and findings", () -> addCluster(bundle));
        bundle.addEach(
                "events", () -> events.latest(_ -> true, SupportBundle.EVENTS_MAX), bundle::add);
        bundle.addEach("workflows", () -> runner.list(SupportBundle.WORKFLOWS_MAX), bundle::add);
        return bundle;
    }

    private void addCluster(SupportBundle bundle) {
        try {
            Diagnosis diagnosis = Diagnosis.of(changes);
            ClusterSnapshot snapshot = diagnosis.snapshot();
            Findings findings = diagnosis.findings();
            findings.run(
                    "details of nodes",
                    () ->
                            bundle.addNodes(
                                    snapshot,
                                    NodeDetails.read(client, changes.known().round(), snapshot)));
            diagnosis
                    .inventory()
                    .map(Inventory::lostAddresses)
                    .ifPresent(bundle::allowFormerMembers);
            bundle.addEach("findings", findings::list, bundle::add);
        } catch (Refused e) {
            bundle.addUnreadCluster(changes.known().addresses(), e.text());
        }
    }
}
