// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.v1.AddNodeRequest;
import dev.dunlin.controlplane.v1.CallRequest;
import dev.dunlin.controlplane.v1.CallResponse;
import dev.dunlin.controlplane.v1.ChangeResponse;
import dev.dunlin.controlplane.v1.GetKeyLocationRequest;
import dev.dunlin.controlplane.v1.KeyLocation;
import dev.dunlin.controlplane.v1.ListNodesRequest;
import dev.dunlin.controlplane.v1.ListNodesResponse;
import dev.dunlin.controlplane.v1.NodeServiceGrpc;
import dev.dunlin.controlplane.v1.RemoveNodeRequest;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.plan.Refused;
import io.grpc.stub.StreamObserver;

/// `NodeService` of the API.
public final class NodeService extends NodeServiceGrpc.NodeServiceImplBase {
    private final Changes changes;
    private final NodeCalls calls;

    public NodeService(Changes changes, NodeCalls calls) {
        this.changes = changes;
        this.calls = calls;
    }

    @Override
    public void add(AddNodeRequest request, StreamObserver<ChangeResponse> observer) {
        Replies.unary(
                observer,
                () -> {
                    var address = ClusterService.address(request.getAddress());
                    return ChangeCalls.run(
                            changes,
                            request.getOptions(),
                            () ->
                                    changes.addNode(
                                            address,
                                            request.getReplica(),
                                            request.getPrimary(),
                                            request.getRebalance(),
                                            !request.getSkipCopy()));
                });
    }

    @Override
    public void remove(RemoveNodeRequest request, StreamObserver<ChangeResponse> observer) {
        Replies.unary(
                observer,
                () ->
                        ChangeCalls.run(
                                changes,
                                request.getOptions(),
                                () -> changes.removeNode(request.getNode())));
    }

    @Override
    public void list(ListNodesRequest request, StreamObserver<ListNodesResponse> observer) {
        Replies.unary(
                observer,
                () -> {
                    ClusterSnapshot snapshot = changes.snapshot();
                    return ListNodesResponse.newBuilder()
                            .addAllNodes(ProtoMapper.nodes(snapshot, changes.drained(snapshot)))
                            .build();
                });
    }

    @Override
    public void call(CallRequest request, StreamObserver<CallResponse> observer) {
        Replies.unary(
                observer,
                () -> {
                    if (request.getWordsCount() == 0
                            || !request.getWords(0).toStringUtf8().matches("[\\w.-]{1,64}")) {
                        throw new Refused(
                                Refused.Code.INVALID,
                                "the first word must be the name of a command; give each argument as a word of its own",
                                clusterctl("call --help"));
                    }
                    return calls.run(changes.snapshot().topology(), request);
                });
    }

    @Override
    public void getKeyLocation(
            GetKeyLocationRequest request, StreamObserver<KeyLocation> observer) {
        Replies.unary(
                observer,
                () -> {
                    int slot = Slot.ofKey(request.getKey().toByteArray());
                    ClusterSnapshot snapshot = changes.snapshot();
                    var location = KeyLocation.newBuilder().setSlot(slot);
                    snapshot.topology()
                            .ownerOf(slot)
                            .map(owner -> owner.id().value())
                            .ifPresent(owner ->
                                    ProtoMapper.nodes(snapshot, changes.drained(snapshot)).stream()
                                            .filter(node ->
                                                    node.getId().equals(owner)
                                                            || node.getPrimaryId().equals(owner))
                                            .forEach(location::addNodes));
                    return location.build();
                });
    }
}
