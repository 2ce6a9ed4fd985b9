// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.topology.Durability;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What the control plane asks of a node. Each method is one command of the Redis protocol, or one
/// pipeline of them.
///
/// Thread: any; calls block, so callers are virtual threads. Every call has a time limit and throws
/// [NodeException].
public interface NodeClient extends AutoCloseable {
    /// Which nodes have to agree to a failover.
    enum FailoverMode {
        /// The primary waits until the replica has everything: nothing is lost.
        COORDINATED,
        /// The other primaries vote and the primary is not asked: writes that the replica lacks are
        /// lost.
        FORCE,
        /// Nobody is asked.
        TAKEOVER
    }

    /// The state to give a slot at one node.
    sealed interface SlotState {
        record Importing(NodeId source) implements SlotState {}

        record Migrating(NodeId target) implements SlotState {}

        record Owned(NodeId owner) implements SlotState {}

        record Stable() implements SlotState {}
    }

    /// {@return the node's view of the cluster, including the node itself, with the flag `myself`}
    List<ClusterNode> clusterNodes(HostPort node) throws NodeException;

    default boolean usesTls() {
        return false;
    }

    /// The status of an atomic slot migration, which source and target carry out by themselves.
    ///
    /// @param text why it has failed, or its current phase
    record MigrationStatus(SlotSet slots, NodeId target, State state, String text) {
        /// The state of the migration.
        public enum State {
            RUNNING,
            ARRIVED,
            FAILED
        }
    }

    /// {@return the lines of `CLUSTER INFO`}
    Map<String, String> clusterInfo(HostPort node) throws NodeException;

    /// {@return the lines of `INFO`, all default sections}
    Map<String, String> info(HostPort node) throws NodeException;

    /// {@return whether the node answers PING on a connection that has not logged in}
    boolean answersWithoutLogin(HostPort node) throws NodeException;

    void addSlots(HostPort node, SlotSet slots) throws NodeException;

    void setConfigEpoch(HostPort node, long epoch) throws NodeException;

    /// Introduces `node` to `peer`. `busPort` is the peer's.
    void meet(HostPort node, HostPort peer, int busPort) throws NodeException;

    void forget(HostPort node, NodeId forgotten) throws NodeException;

    void replicate(HostPort node, NodeId primary) throws NodeException;

    /// Makes the node leave: it forgets all other nodes, and a replica drops its data. It keeps its
    /// id.
    void resetSoft(HostPort node) throws NodeException;

    /// CLUSTER RESET HARD: the node gets a new id too, so that nodes that have just been told to
    /// forget the old one accept it.
    void resetHard(HostPort node) throws NodeException;

    void failover(HostPort replica, FailoverMode mode) throws NodeException;

    void setSlot(HostPort node, int slot, SlotState state) throws NodeException;

    /// Does the same at many nodes at once. {@return the failures}
    List<NodeException> setSlotEverywhere(Collection<HostPort> nodes, int slot, SlotState state);

    /// Starts an atomic slot migration from this primary to another (CLUSTER MIGRATESLOTS). Older
    /// servers do not know the command. The migration continues after the reply; see
    /// [#slotMigrations].
    void migrateSlots(HostPort node, SlotSet slots, NodeId target) throws NodeException;

    /// {@return the atomic slot migrations from and to this node that it still lists, the latest
    /// first}
    List<MigrationStatus> slotMigrations(HostPort node) throws NodeException;

    /// Cancels all atomic slot migrations from this node. It keeps these slots, unless they have
    /// arrived already.
    void cancelSlotMigrations(HostPort node) throws NodeException;

    /// {@return the numbered databases in which the node has keys} Redis has only number 0 in a
    /// cluster, Valkey may have more.
    List<Integer> databases(HostPort node) throws NodeException;

    /// {@return at most `count` keys of the slot that the node holds in this database}
    List<byte[]> keysInSlot(HostPort node, int database, int slot, int count) throws NodeException;

    /// {@return how many keys of these slots the node holds in all databases}
    long countKeys(HostPort node, SlotSet slots) throws NodeException;

    /// {@return an estimate of the memory that the keys of these slots take, from MEMORY USAGE of
    /// some keys in each slot}
    long measureKeys(HostPort node, SlotSet slots) throws NodeException;

    /// A key and its MEMORY USAGE.
    @SuppressWarnings("ArrayRecordComponent") // It is not compared.
    record SizedKey(int database, byte[] name, long bytes) {}

    /// {@return the largest of the first 65,536 keys that each database has in a slot}
    Optional<SizedKey> largestKey(HostPort node, int slot) throws NodeException;

    /// Moves keys of a database from `node` to `target`; keys that no longer exist are skipped.
    void migrate(
            HostPort node,
            HostPort target,
            int database,
            List<byte[]> keys,
            boolean replace,
            Duration timeout)
            throws NodeException;

    /// Deletes keys, also those of a slot that the node is importing. {@return how many were there}
    int deleteKeys(HostPort node, int database, List<byte[]> keys) throws NodeException;

    /// {@return the serialised values at the node, an empty array for a missing key}
    ///
    /// Sent with ASKING, so that a node also answers for a slot that it is importing.
    List<byte[]> dump(HostPort node, int database, List<byte[]> keys) throws NodeException;

    /// Begins to switch the shard of this primary. [DurabilityStatus] shows when that is done.
    void setDurability(HostPort primary, Durability durability) throws NodeException;

    /// Tells a primary to do without `released` as a member and as a keeper, for a minute.
    void release(HostPort primary, NodeId released) throws NodeException;

    /// Makes this node the primary and the only member of its stopped shard.
    void acceptLoss(HostPort node) throws NodeException;

    /// Makes the node forget what it has lost in restarts.
    void acceptRestartLoss(HostPort node) throws NodeException;

    /// Begins to set the node's present data aside. INFO shows the end: see [dev.dunlin.base.cluster.SetAsideCopy]. No copy is made of
    /// an empty node, or of data that has not changed since its last copy.
    ///
    /// @param reason up to 32 lower-case letters and hyphens
    default void setAside(HostPort node, String reason) throws NodeException {
        ask(node, "SETASIDE", "SAVE", reason);
    }

    /// Sets a directive until the node restarts (CONFIG SET).
    void setDirective(HostPort node, String name, String value) throws NodeException;

    /// {@return the node's settings, users and function libraries}
    NodeConfiguration configuration(HostPort node) throws NodeException;

    /// Gives the node an item with a value from [#configuration].
    void configure(HostPort node, ConfigItem item, String value) throws NodeException;

    /// Sends commands in one pipeline. An error reply is not thrown. They must not change the state of the connection, which is shared.
    ///
    /// @param commands their words have one character for each byte
    List<Reply> pipeline(HostPort node, int database, List<List<String>> commands)
            throws NodeException;

    /// Sends one command as [#pipeline] does, but throws an error reply.
    default Reply ask(HostPort node, String... words) throws NodeException {
        Reply reply = pipeline(node, 0, List.of(List.of(words))).getFirst();
        if (reply instanceof Reply.Failed(String text)) {
            throw NodeException.replied(node, text);
        }
        return reply;
    }

    /// Sends any command on a connection of its own, so that it cannot change the state of a shared one. An error reply is not thrown.
    Reply call(HostPort node, List<byte[]> words) throws NodeException;

    /// Closes every connection.
    @Override
    void close();
}
