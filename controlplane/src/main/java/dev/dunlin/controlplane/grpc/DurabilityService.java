// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.v1.AcceptLossRequest;
import dev.dunlin.controlplane.v1.ChangeResponse;
import dev.dunlin.controlplane.v1.DurabilityServiceGrpc;
import dev.dunlin.controlplane.v1.DurabilityStrength;
import dev.dunlin.controlplane.v1.RecoverRequest;
import dev.dunlin.controlplane.v1.SetDurabilityRequest;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.Recoveries;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Recover;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Strength;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;

/// `DurabilityService` of the API.
public final class DurabilityService extends DurabilityServiceGrpc.DurabilityServiceImplBase {
    private final Changes changes;

    public DurabilityService(Changes changes) {
        this.changes = changes;
    }

    @Override
    public void set(SetDurabilityRequest request, StreamObserver<ChangeResponse> observer) {
        Replies.unary(
                observer,
                () -> ChangeCalls.run(changes, request.getOptions(), () -> switchPlan(request)));
    }

    private Plan switchPlan(SetDurabilityRequest request) throws Refused {
        return switch (request.getMode()) {
            case DURABILITY_MODE_ASYNC -> changes.async();
            case DURABILITY_MODE_LOSSLESS ->
                    changes.lossless(request.getMinCopies(), strength(request.getStrength()));
            case DURABILITY_MODE_UNSPECIFIED, UNRECOGNIZED ->
                    throw new Refused(
                            Refused.Code.INVALID,
                            "the mode must be lossless or async",
                            clusterctl("durability --help"));
        };
    }

    private static Strength strength(DurabilityStrength strength) throws Refused {
        return switch (strength) {
            case DURABILITY_STRENGTH_UNSPECIFIED -> Strength.DEFAULT;
            case DURABILITY_STRENGTH_DISK -> Strength.DISK;
            case DURABILITY_STRENGTH_MEMORY -> Strength.MEMORY;
            case UNRECOGNIZED ->
                    throw new Refused(
                            Refused.Code.INVALID,
                            "the strength must be disk or memory",
                            clusterctl("durability --help"));
        };
    }

    @Override
    public void acceptLoss(AcceptLossRequest request, StreamObserver<ChangeResponse> observer) {
        Replies.unary(
                observer,
                () -> ChangeCalls.run(changes, request.getOptions(), () -> lossPlan(request)));
    }

    private Plan lossPlan(AcceptLossRequest request) throws Refused {
        return request.getInPlaceOf().isEmpty()
                ? changes.acceptLoss(request.getNode(), request.getOlderCopy())
                : changes.acceptLoss(
                        ClusterService.address(request.getNode()), request.getInPlaceOf());
    }

    @Override
    public void recover(RecoverRequest request, StreamObserver<ChangeResponse> observer) {
        Replies.unary(
                observer,
                () -> {
                    ClusterSnapshot snapshot = new Recoveries(changes).settled();
                    var survivors = new Survivors(snapshot);
                    var response =
                            ChangeCalls.run(
                                    changes,
                                    request.getOptions(),
                                    () -> recoveryPlan(snapshot, request))
                                    .toBuilder();
                    response.getPlanBuilder()
                            .addAllInventory(
                                    InventoryMapper.of(
                                            new Inventory(snapshot),
                                            shard -> survivors.isStopped(shard.shard())));
                    return response.build();
                });
    }

    private Plan recoveryPlan(ClusterSnapshot snapshot, RecoverRequest request) throws Refused {
        var spares = new ArrayList<HostPort>();
        for (String spare : request.getSparesList()) {
            spares.add(ClusterService.address(spare));
        }
        return new Recoveries(changes)
                .plan(
                        snapshot,
                        missing(request),
                        spares,
                        request.getBackupTimeMs(),
                        request.getAcceptDataLoss());
    }

    private static Recover.Missing missing(RecoverRequest request) {
        if (request.getFromBackup()) {
            return Recover.Missing.BACKUP;
        }
        return request.getAcceptDataLoss() ? Recover.Missing.EMPTY : Recover.Missing.REFUSE;
    }
}
