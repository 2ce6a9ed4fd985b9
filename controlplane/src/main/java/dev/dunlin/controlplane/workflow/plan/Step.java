// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.controlplane.topology.Durability;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
    @JsonSubTypes.Type(value = Step.DeclareLost.class, name = "declareLost"),
    @JsonSubTypes.Type(value = Step.SetAside.class, name = "setAside"),
    @JsonSubTypes.Type(value = Step.TakeOver.class, name = "takeOver"),
    @JsonSubTypes.Type(value = Step.TakeLostSlots.class, name = "takeLostSlots"),
    @JsonSubTypes.Type(value = Step.HoldSlots.class, name = "holdSlots"),
    @JsonSubTypes.Type(value = Step.CopyConfiguration.class, name = "copyConfiguration"),
    @JsonSubTypes.Type(value = Step.StoreConfiguration.class, name = "storeConfiguration"),
    @JsonSubTypes.Type(value = Step.RestartNode.class, name = "restartNode"),
    @JsonSubTypes.Type(value = Step.Cordon.class, name = "cordon"),
    @JsonSubTypes.Type(value = Step.Uncordon.class, name = "uncordon"),
    @JsonSubTypes.Type(value = Step.AllowReplicaMigration.class, name = "allowReplicaMigration"),
})
public sealed interface Step {
    /// {@return what it does, in words}
    String text();

    /// A node, by its id and its address.
    ///
    /// @param busPort port of its cluster bus
    /// @param formerly for a member that is gone, its last address if another node runs there now; otherwise null
    record Member(
            NodeId id,
            HostPort address,
            int busPort,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable HostPort formerly) {
        private static final int ID_CHARS = 8;

        /// Stands for the port of a member that has lost its address. The host is then its hostname or its id.
        static final int NO_PORT = 1;

        public Member(NodeId id, HostPort address, int busPort) {
            this(id, address, busPort, null);
        }

        /// {@return how texts call it}
        public String name() {
            if (formerly != null) {
                return id.value().substring(0, ID_CHARS) + " (formerly " + formerly + ")";
            }
            return address.port() == NO_PORT ? address.host() : address.toString();
        }
    }

    /// Gives slots that nobody owns to a node that stands alone, or to the primary of a new lossless shard.
    record AssignSlots(Member node, SlotSet slots) implements Step {
        @Override
        public String text() {
            return "assign slots " + slots + " to " + node.name();
        }
    }

    /// Sets the config epoch of a node that stands alone, so that no two primaries begin with the
    /// same one.
    record SetEpoch(Member node, long epoch) implements Step {
        @Override
        public String text() {
            return "set config epoch " + epoch + " at " + node.name();
        }
    }

    /// Introduces nodes to the cluster of `peer`, and waits until all nodes know each other.
    ///
    /// @param busSecretFile for a new cluster, the file of the bus secret that all get first, or empty if it is to have no stored one;
    ///     null if the cluster exists
    record JoinNodes(
            List<Member> nodes,
            Member peer,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String busSecretFile)
            implements Step {
        /// For a cluster that exists.
        public JoinNodes(List<Member> nodes, Member peer) {
            this(nodes, peer, null);
        }

        /// Copies the list.
        public JoinNodes {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String text() {
            var names = nodes.stream().map(Member::name).toList();
            return "introduce "
                    + (names.isEmpty() ? "no other node" : String.join(", ", names))
                    + " to "
                    + peer.name()
                    + (busSecretFile == null || busSecretFile.isEmpty()
                            ? ""
                            : ", with a new bus secret");
        }
    }

    /// Makes a node a replica of a primary.
    record AttachReplica(Member replica, Member primary) implements Step {
        @Override
        public String text() {
            return "make " + replica.name() + " a replica of " + primary.name();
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
            var names = replicas.stream().map(Member::name).toList();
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
                    + holder.name()
                    + " has left of "
                    + slots.count()
                    + (slots.count() == 1 ? " slot" : " slots")
                    + " of "
                    + owner.name();
        }
    }

    /// Waits until clients have learned that these nodes own nothing, so that they no longer have to redirect any.
    ///
    /// This has to come before a node is reset or restarted, because then its clients get errors in place of redirects.
    ///
    /// @param nodes an older journal has a single node
    /// @param quietMs for how long they must not have redirected a client; 0 for the default
    record AwaitClients(
            @JsonAlias("node") @JsonFormat(with = JsonFormat.Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
                    List<Member> nodes,
            int quietMs)
            implements Step {
        /// Copies the list.
        public AwaitClients {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String text() {
            return "wait until no client asks "
                    + String.join(", ", nodes.stream().map(Member::name).toList())
                    + " any more";
        }
    }

    /// Lets everybody forget a node that owns nothing, and resets the node itself when it still
    /// answers.
    ///
    /// @param copiesLeft how many nodes in service its shard is planned to keep
    record ForgetNode(Member node, int copiesLeft) implements Step {
        /// For a node that is gone.
        public ForgetNode(Member node) {
            this(node, 0);
        }

        @Override
        public String text() {
            return "forget " + node.name() + " on all other nodes and reset it";
        }
    }

    /// Makes a replica the primary of its shard.
    ///
    /// @param primaryAnswered whether force was approved although the primary answered
    record Promote(Member replica, Member primary, boolean force, boolean primaryAnswered)
            implements Step {
        /// Force, if any, is for a primary that is down.
        public Promote(Member replica, Member primary, boolean force) {
            this(replica, primary, force, false);
        }

        @Override
        public String text() {
            return "promote "
                    + replica.name()
                    + " in place of "
                    + primary.name()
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
                    + node.name();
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
    ///
    /// @param ofRestart whether the node serves already, and only gives up what it has lost in restarts (ADR 72)
    /// @param ofKeepers whether the node is the primary of a shard that has lost only keepers, so that no write may be given up. It is no step
    ///     of its own, because the node gets the same command, and 2.0.0 must read the journal after a rollback
    record AcceptLoss(
            Member node,
            boolean ofRestart,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean ofKeepers)
            implements Step {
        public AcceptLoss(Member node) {
            this(node, false);
        }

        public AcceptLoss(Member node, boolean ofRestart) {
            this(node, ofRestart, false);
        }

        @Override
        public String text() {
            if (ofKeepers) {
                return "give the shard of " + node.name() + " new keepers; it keeps all its writes";
            }
            return ofRestart
                    ? "give up the writes that " + node.name() + " has lost in a restart"
                    : "make " + node.name() + " the primary and the only member of its in-sync set";
        }
    }

    /// Tells every node that answers that these are gone for good (ADR 55).
    record DeclareLost(List<Member> nodes) implements Step {
        public DeclareLost {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String text() {
            return "declare "
                    + String.join(", ", nodes.stream().map(Member::name).toList())
                    + " lost for good";
        }
    }

    /// Has a node keep a copy of its data, before a later step replaces that (ADR 68). It does nothing on Redis and Valkey.
    ///
    /// @param reason up to 32 lower-case letters and hyphens
    record SetAside(Member node, String reason) implements Step {
        @Override
        public String text() {
            return (reason.equals(SetAsideCopy.DAMAGED)
                            ? "set the damaged files of "
                            : "set the data of ")
                    + node.name()
                    + " aside";
        }
    }

    /// Makes the replica of a lost async primary the primary, without an election.
    record TakeOver(Member replica) implements Step {
        @Override
        public String text() {
            return "make " + replica.name() + " the primary of its shard, without an election";
        }
    }

    /// Gives the slots of an async shard of which no node is left to a primary.
    record TakeLostSlots(Member node, SlotSet slots) implements Step {
        @Override
        public String text() {
            return "give the slots " + slots + " to " + node.name() + ", without their keys";
        }
    }

    /// Makes nodes refuse clients in the slots that wait for a backup (ADR 58). Without destinations, it releases the slots.
    ///
    /// @param backupMs the Unix time up to which the backup has the writes; 0 if it is not known
    /// @param lastKeys how many keys the slots had when they were last served; null if it is not known
    record HoldSlots(
            List<Member> nodes,
            long serial,
            List<Destination> destinations,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long backupMs,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long lastKeys)
            implements Step {
        public HoldSlots(List<Member> nodes, long serial, List<Destination> destinations) {
            this(nodes, serial, destinations, 0, null);
        }

        /// The slots that are to be loaded into one primary.
        public record Destination(Member node, SlotSet slots) {}

        public SlotSet slots() {
            return destinations.stream()
                    .map(Destination::slots)
                    .reduce(SlotSet.EMPTY, SlotSet::union);
        }

        @Override
        public String text() {
            return destinations.isEmpty()
                    ? "let clients use the slots that were held for a backup"
                    : "hold the slots "
                            + slots()
                            + " until the backup is loaded: clients get LOADING there";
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
            return "copy from the primaries to " + node.name() + ": " + expected;
        }
    }

    /// Stores and applies a version of the stored configuration on every node that answers. If a node refuses it, the others take it back.
    ///
    /// @param digest names its content in `ConfigurationFiles`
    /// @param previousDigest names the version before it
    /// @param unstoredDigest names what the nodes had of the items that it stores for the first time; null in an older journal
    /// @param kinds of the items that it sets or removes
    /// @param changes these in words, without secrets
    /// @param followsOthers whether it also applies to a later version that has the same values of these items
    record StoreConfiguration(
            long version,
            String digest,
            String previousDigest,
            @Nullable String unstoredDigest,
            List<ConfigItem.Kind> kinds,
            String changes,
            boolean followsOthers)
            implements Step {
        /// Copies the list.
        public StoreConfiguration {
            kinds = List.copyOf(kinds);
        }

        /// {@return the same step for a long workflow, during which other items may change}
        public StoreConfiguration followingOthers() {
            return new StoreConfiguration(
                    version, digest, previousDigest, unstoredDigest, kinds, changes, true);
        }

        @Override
        public String text() {
            return "store version " + version + " on all nodes: " + changes;
        }
    }

    /// Asks the caller to restart a node, and waits until the node is back and in sync.
    ///
    /// @param runId of the process that is to end
    /// @param asPrimary whether it is restarted although it owns slots
    /// @param users the ACL users that it must have afterwards
    /// @param appendOnly whether it must have an append-only file afterwards
    /// @param allowDowntime whether its shard may refuse writes meanwhile
    record RestartNode(
            Member node,
            String runId,
            boolean asPrimary,
            List<String> users,
            boolean appendOnly,
            boolean allowDowntime)
            implements Step {
        /// Copies the list.
        public RestartNode {
            users = List.copyOf(users);
        }

        @Override
        public String text() {
            return "restart "
                    + node.name()
                    + (asPrimary ? ", whose slots are not served meanwhile" : "");
        }
    }

    /// Marks a node or a host as drained; see `Cordons`.
    ///
    /// @param name the target, for people
    record Cordon(String target, String name, List<NodeId> primaries) implements Step {
        /// Copies the list.
        public Cordon {
            primaries = List.copyOf(primaries);
        }

        @Override
        public String text() {
            return "mark " + name + " as drained";
        }
    }

    /// Removes that mark.
    record Uncordon(String target, String name) implements Step {
        @Override
        public String text() {
            return "mark " + name + " as no longer drained";
        }
    }

    /// Sets `cluster-allow-replica-migration`. With `yes`, the nodes of a shard that loses its last slot become replicas of the slot's new owner.
    record AllowReplicaMigration(List<Member> nodes, boolean allowed) implements Step {
        /// The directive.
        public static final String NAME = "cluster-allow-replica-migration";

        /// Copies the list.
        public AllowReplicaMigration {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String text() {
            return "set "
                    + NAME
                    + (allowed ? " yes at " : " no at ")
                    + String.join(", ", nodes.stream().map(Member::name).toList());
        }
    }
}
