// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.services;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedTransfer;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.resp.ReplyWriter;
import java.util.List;
import java.util.function.Predicate;

/// Moves whole slots between this node and others, for CLUSTER MIGRATESLOTS and MIGRATION.
///
/// Thread: called on the node's loop.
public interface SlotMigrations {
    /// Slots that are to go to another node.
    record Order(NodeId target, List<SlotRange> ranges) {
        public SlotSet slots() {
            return SlotMigrations.slots(ranges);
        }
    }

    static SlotSet slots(List<SlotRange> ranges) {
        var slots = SlotSet.builder();
        ranges.forEach(slots::add);
        return slots.build();
    }

    /// Slots that another node wants to send.
    ///
    /// @param name of the migration, which the other node has chosen
    record Offer(NodeId source, String name, List<SlotRange> ranges) {}

    /// {@return slots that are leaving this node}
    SlotSet leaving();

    /// {@return slots that are coming to this node}
    SlotSet coming();

    /// Starts an outgoing migration of slots that the caller has checked.
    void begin(List<Order> orders);

    /// Stops all outgoing migrations that can still be stopped.
    ///
    /// @return false when there was none
    boolean cancel();

    /// Starts CLUSTER MIGRATION IMPORT of slots that the caller has checked, and returns the name of the task.
    String beginImport(NodeId source, List<SlotRange> ranges);

    /// Starts an outgoing migration that its Dunlin target has asked for. `client` gets its reply when that ends, and cancels it by disconnecting.
    void export(Client client, String name, Order order);

    /// Starts an outgoing migration to a Redis, whose main connection is `client`.
    void exportToRedis(Client client, String name, Order order);

    /// {@return whether a migration to a Redis waits for `client` as its snapshot connection}
    boolean attachSnapshot(Client client, String name);

    /// A Redis target has applied the snapshot, and some of the writes after it.
    void acknowledged(Client client);

    /// Stops the imports and outgoing migrations with such names, and returns how many could still be stopped.
    int cancelTasks(Predicate<String> names);

    /// {@return what [#list] does, with the imports that CLUSTER MIGRATION has started, and with each name once}
    List<SlotMigrationInfo> tasks();

    /// {@return all running migrations, and the latest of those that have ended; the newest first}
    List<SlotMigrationInfo> list();

    /// Expects slots from another node, which `client` belongs to. It asks again until no old copies are left.
    ///
    /// @return how many keys of these slots have to be deleted before the first one may come
    /// @throws CommandException when it cannot get these slots
    long expect(Client client, Offer offer);

    /// Answers the other node when this one is ready to take the slots.
    ///
    /// @throws CommandException when `client` sends no slots
    /// @param poll whether the answer may be that the replicas are still catching up
    void prepare(Client client, boolean poll);

    /// Runs `RESTORE key ttl payload [REPLACE] SLICE step` for the current client.
    void restoreSlice(SliceStep step, Args args, ReplyWriter reply);

    /// Logs what a follower needs to go on with the slots that `client` has sent.
    ///
    /// @throws CommandException when that is not possible. The migration has failed then
    void handOver(Client client, FeedTransfer handover, Pairing ofSource, StandbyPosition position);

    /// Stores receipts of the slots that `client` sends, and the horizon of its node.
    ///
    /// @return false if the command must wait, because this node is paused
    /// @throws CommandException when `client` sends no slots, or there is no memory
    boolean addReceipts(Client client, long horizonMs, List<Receipt> receipts);

    /// Takes the slots that `client` has sent, and answers.
    ///
    /// @param transferId the id of the migration in the source's record; 0 unless the source is lossless
    /// @throws CommandException when `client` sends no slots
    void take(Client client, long transferId);

    /// Deletes what a migration has left of a slot, because an operator opens it for keys that MIGRATE sends.
    void opened(int slot);

    /// Tells the replicas which slots SETSLOT has opened or closed.
    void logOpenSlots();

    /// Deletes the keys of slots that this node does not serve, and logs that with DEL.
    ///
    /// @throws CommandException when a migration still needs some of these keys
    void trim(SlotSet slots);

    /// Pauses outgoing migrations when they have reached a state, so that a test can cause a fault
    /// there.
    ///
    /// @param state as CLUSTER GETSLOTMIGRATIONS names it; any other word lets them go on
    void haltAt(String state);

    /// At least one database was emptied.
    void emptied();
}
