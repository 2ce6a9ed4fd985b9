// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.resp.RespError;
import org.jspecify.annotations.Nullable;

/// Decides whether this node serves a command with keys, or else which error tells the client where to go.
///
/// The rules and their order are those of `getNodeByQuery` in Redis 7.0 with Valkey 8's additions
/// for replicas: unbound slot, several slots, cluster down, then the states of a slot that is being
/// migrated, then ownership.
///
/// Pure: the caller passes in the facts about the keys.
final class SlotRouter {
    /// What the rules need to know about a command.
    ///
    /// @param slot slot of the first key
    /// @param sameSlot whether all keys are in it
    /// @param keys how many different keys there are
    /// @param missing how many of them this node does not have; only looked at for slots that are
    ///     being migrated
    /// @param write whether any of the commands may write
    /// @param migrate whether the command is MIGRATE, which must run even where some of the keys are missing
    /// @param asking whether the client has sent ASKING, or the command implies it
    /// @param readOnly whether a replica may serve it: the client has sent READONLY, or the command
    ///     is about shard channels
    /// @param channels whether it has to do with shard channels, which may be served while the cluster is down
    record Question(
            int slot,
            boolean sameSlot,
            int keys,
            int missing,
            boolean write,
            boolean migrate,
            boolean asking,
            boolean readOnly,
            boolean channels) {}

    /// How redirects name nodes, and what is served while the cluster is down.
    record Options(
            EndpointType endpointType, boolean readsWhenDown, boolean shardChannelsWhenDown) {}

    private SlotRouter() {}

    /// {@return the error for the client, or null when this node serves the command}
    static @Nullable RespError refusal(
            ClusterView view, Question question, Options options, ClientPorts ports) {
        int slot = question.slot;
        NodeView owner = view.ownerOf(slot);
        if (owner == null || owner.flags().hasNoAddress()) {
            return RespError.SLOT_NOT_SERVED;
        }
        if (!question.sameSlot) {
            return RespError.CROSS_SLOT;
        }
        if (!view.health().ok() && !(question.channels && options.shardChannelsWhenDown)) {
            if (question.channels || !options.readsWhenDown) {
                return RespError.CLUSTER_DOWN;
            }
            if (question.write) {
                return RespError.CLUSTER_DOWN_READS_ONLY;
            }
        }
        boolean mine = owner.id().equals(view.myself());
        NodeView primary = view.myPrimary();
        boolean ofMyPrimary = primary != null && owner.id().equals(primary.id());
        NodeId movingTo = mine ? view.migrating().get(slot) : null;
        NodeId comingFrom = movingTo == null ? view.importing().get(slot) : null;
        if (movingTo != null || comingFrom != null) {
            if (question.migrate) {
                return null;
            }
        }
        if (movingTo != null && question.missing > 0) {
            NodeView target = view.node(movingTo);
            return question.missing < question.keys || target == null
                    ? RespError.TRY_AGAIN
                    : redirect("ASK", slot, target, options, ports);
        }
        if (comingFrom != null && question.asking) {
            return question.keys > 1 && question.missing > 0 ? RespError.TRY_AGAIN : null;
        }
        if (ofMyPrimary && question.readOnly && !question.write) {
            return null;
        }
        return mine ? null : redirect("MOVED", slot, owner, options, ports);
    }

    /// {@return a `MOVED` or `ASK` redirect to `target`}
    static RespError redirect(
            String kind, int slot, NodeView target, Options options, ClientPorts ports) {
        return RespError.of(
                kind
                        + " "
                        + slot
                        + " "
                        + ports.endpoint(target, options.endpointType)
                        + ":"
                        + ports.port(target));
    }
}
