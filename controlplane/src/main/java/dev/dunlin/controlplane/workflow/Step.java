// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.dunlin.clusterbus.model.ConfigItem;
import dev.dunlin.clusterbus.model.NodeId;
import dev.dunlin.clusterbus.model.SlotSet;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.topology.HostPort;
import java.util.List;

/// One action of a workflow, as recorded in the journal.
///
/// Each is idempotent: before it acts it asks the nodes how far it has come, so it can be run again
/// after a crash at any point.
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "step")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Step.AssignSlots.class, name = "assignSlots"),
    @JsonSubTypes.Type(value = Step.SetEpoch.class, name = "setEpoch"),
    @JsonSubTypes.Type(value = Step.JoinNodes.class, name = "joinNodes"),
    @JsonSubTypes.Type(value = Step.AttachReplica.class, name = "attachReplica"),
    @JsonSubTypes.Type(value = Step.AwaitReplicas.class, name = "awaitReplicas"),
    @JsonSubTypes.Type(value = Step.AwaitAgreement.class, name = "awaitAgreement"),
    @JsonSubTypes.Type(value = Step.MigrateSlots.class, name = "moveSlots"),
    @JsonSubTypes.Type(value = Step.DropOldKeys.class, name = "dropOldKeys"),
    @JsonSubTypes.Type(value = Step.AwaitClients.class, name = "awaitClients"),
    @JsonSubTypes.Type(value = Step.ForgetNode.class, name = "forgetNode"),
    @JsonSubTypes.Type(value = Step.Promote.class, name = "promote"),
    @JsonSubTypes.Type(value = Step.EnableAof.class, name = "enableAof"),
    @JsonSubTypes.Type(value = Step.SetDurability.class, name = "setDurability"),
    @JsonSubTypes.Type(value = Step.AwaitInSync.class, name = "awaitInSync"),
    @JsonSubTypes.Type(value = Step.AcceptLoss.class, name = "acceptLoss"),
    @JsonSubTypes.Type(value = Step.CopyConfiguration.class, name = "copyConfiguration"),
})
public sealed interface Step {
    /// {@return what it does, in words}
    String text();

    /// A node, by its id and its address.
    ///
    /// @param busPort port of its cluster bus
    record Member(NodeId id, HostPort address, int busPort) {}

    /// Gives slots that nobody owns to a node that stands alone.
    record AssignSlots(Member node, SlotSet slots) implements Step {
        @Override
        public String text() {
            return "assign slots " + slots + " to " + node.address();
        }
    }

    /// Sets the config epoch of a node that stands alone, so that no two primaries begin with the
    /// same one.
    record SetEpoch(Member node, long epoch) implements Step {
        @Override
        public String text() {
            return "set config epoch " + epoch + " at " + node.address();
        }
    }

    /// Introduces nodes to the cluster of `peer`, and waits until all nodes know each other.
    record JoinNodes(List<Member> nodes, Member peer) implements Step {
        /// Copies the list.
        public JoinNodes {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String text() {
            var names = nodes.stream().map(node -> node.address().toString()).toList();
            return "introduce " + String.join(", ", names) + " to " + peer.address();
        }
    }

    /// Makes a node a replica of a primary.
    record AttachReplica(Member replica, Member primary) implements Step {
        @Override
        public String text() {
            return "make " + replica.address() + " a replica of " + primary.address();
        }
    }

    /// Waits until these replicas have their primary's data.
    record AwaitReplicas(List<Member> replicas) implements Step {
        /// Copies the list.
        public AwaitReplicas {
            replicas = List.copyOf(replicas);
        }

        @Override
        public String text() {
            var names = replicas.stream().map(node -> node.address().toString()).toList();
            return "wait until " + String.join(", ", names) + " caught up";
        }
    }

    /// Waits until every node sees the same owners and says that the cluster is ok.
    record AwaitAgreement() implements Step {
        @Override
        public String text() {
            return "wait until all nodes agree";
        }
    }

    /// Migrates slots with their keys, without downtime.
    ///
    /// @param targetName the target's address, for people
    record MigrateSlots(
            ShardRef source, String sourceName, ShardRef target, String targetName, SlotSet slots)
            implements Step {
        @Override
        public String text() {
            return "move "
                    + slots.count()
                    + (slots.count() == 1 ? " slot" : " slots")
                    + " from "
                    + sourceName
                    + " to "
                    + targetName;
        }
    }

    /// Deletes the keys of slots that `holder` has only loaded from old files, and closes these
    /// slots there. What their owner has counts: keys that it no longer has were deleted.
    record DropOldKeys(Member holder, Member owner, SlotSet slots) implements Step {
        @Override
        public String text() {
            return "delete what "
                    + holder.address()
                    + " has left of "
                    + slots.count()
                    + (slots.count() == 1 ? " slot" : " slots")
                    + " of "
                    + owner.address();
        }
    }

    /// Waits until clients have learned that this node owns nothing, so that it no longer has to
    /// redirect any.
    ///
    /// This has to come before the node is reset, because then it no longer redirects clients but
    /// tells them that the cluster is down.
    record AwaitClients(Member node) implements Step {
        @Override
        public String text() {
            return "wait until no client asks " + node.address() + " any more";
        }
    }

    /// Lets everybody forget a node that owns nothing, and resets the node itself when it still
    /// answers.
    record ForgetNode(Member node) implements Step {
        @Override
        public String text() {
            return "forget " + node.address() + " on all other nodes and reset it";
        }
    }

    /// Makes a replica the primary of its shard.
    record Promote(Member replica, Member primary, boolean force) implements Step {
        @Override
        public String text() {
            return "promote "
                    + replica.address()
                    + " in place of "
                    + primary.address()
                    + (force ? " by force" : "");
        }
    }

    /// Turns a node's append-only file on, and waits until it is written.
    ///
    /// @param appendfsync the new value of that directive; empty to leave it as it is
    record EnableAof(Member node, String appendfsync) implements Step {
        @Override
        public String text() {
            return "set appendonly yes"
                    + (appendfsync.isEmpty() ? "" : " and appendfsync " + appendfsync)
                    + " at "
                    + node.address();
        }
    }

    /// Switches the durability of one shard.
    ///
    /// @param name the address of its primary, for people
    record SetDurability(ShardRef shard, String name, Durability durability) implements Step {
        @Override
        public String text() {
            return "make the shard of " + name + " " + durability.text();
        }
    }

    /// Waits until every node of a lossless shard that answers is in its in-sync set.
    record AwaitInSync(ShardRef shard, String name) implements Step {
        @Override
        public String text() {
            return "wait until the in-sync set of " + name + " is complete";
        }
    }

    /// Starts a stopped lossless shard from one node, whatever that node lacks.
    record AcceptLoss(Member node) implements Step {
        @Override
        public String text() {
            return "make " + node.address() + " the primary and the only member of its in-sync set";
        }
    }

    /// Gives a node that has not joined yet the items of these kinds on which the primaries agree. The values are read when the step runs,
    /// so that no password hash is in the journal.
    ///
    /// @param expected the items that differed when the plan was made, for people
    record CopyConfiguration(Member node, List<ConfigItem.Kind> kinds, String expected)
            implements Step {
        /// Copies the list.
        public CopyConfiguration {
            kinds = List.copyOf(kinds);
        }

        @Override
        public String text() {
            return "copy from the primaries to " + node.address() + ": " + expected;
        }
    }
}
