// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.RespError;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Finds out what the cluster's routing rules need to know about a command: the slot of its keys, whether all keys are in that
/// slot, and how many of them are missing on this node.
///
/// For EXEC, all queued commands count together, each in the database that is selected by then.
///
/// Thread: owned by the node's loop.
public final class KeyRouting {
    private int firstSlot;
    private boolean sameSlot;
    private boolean shardChannels;
    private int keys;
    private int missing;
    private boolean countMissing;

    /// The database in which the keys are looked for.
    private int database;

    /// {@return whether the command, or a queued command that it executes, may leave something in the log}
    public boolean mayWrite(Client client, Command command) {
        return has(client, command, Flag.WRITE) || has(client, command, Flag.MAY_REPLICATE);
    }

    /// {@return whether the command, or a queued command that it executes, changes data}
    public boolean writes(Client client, Command command) {
        return has(client, command, Flag.WRITE);
    }

    /// {@return whether the command, or a queued command that it executes, reads data}
    public boolean reads(Client client, Command command) {
        return has(client, command, Flag.READONLY);
    }

    /// {@return whether the command, or a queued command that it executes, lacks a flag that allows commands to run in some state}
    public boolean lacks(Client client, Command command, Flag flag) {
        if (!command.has(flag)) {
            return true;
        }
        if (command.isExec()) {
            for (Command queued : client.transaction().commandsForGuards()) {
                if (!queued.has(flag)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// {@return whether the command, or a queued command that it executes, may take more memory}
    public boolean mayGrow(Client client, Command command) {

        return has(client, command, Flag.DENYOOM);
    }

    private static boolean has(Client client, Command command, Flag flag) {
        if (!command.isExec()) {
            return command.has(flag);
        }
        for (Command queued : client.transaction().commandsForGuards()) {
            if (queued.has(flag)) {
                return true;
            }
        }
        return false;
    }

    /// {@return the redirect or error for a command that this node does not serve, or null}
    public @Nullable RespError refusal(
            CommandContext ctx, ClusterMember member, Client client, Command command, Args args) {
        if (command.firstKey() > 0
                && command.firstKey() == command.lastKey()
                && command.firstKey() < args.count()
                && member.servesPlainly(args.slot(command.firstKey()))) {
            return null;
        }
        if (!client.copying().isEmpty() && usesOnly(command, args, client.copying())) {
            return null;
        }
        if (command.isExec() && !client.transaction().isOpen()) {
            return null;
        }
        scanKeys(ctx, client, command, args, false);
        // After ASKING, several keys of a slot that is still marked as importing must all exist.
        if (keys == 0 || (sameSlot && member.servesPlainly(firstSlot) && !client.asking())) {
            return null;
        }
        if (!sameSlot && ctx.isUnsharded()) {
            // All slots are in the same state, so the first stands for the others.
            sameSlot = true;
            client.crossedSlots();
        }
        if (client.usesReplicaPort() && !member.isPrimary() && ctx.isUnsharded()) {
            // A standalone replica serves reads whatever has become of its primary.
            return null;
        }
        boolean channels = has(client, command, Flag.PUBSUB);
        NodeView target =
                client.readOnly() && sameSlot && !channels && !writes(client, command)
                        ? member.migrationTarget(
                                firstSlot, ctx.keyspace().openSlots().targetOf(firstSlot))
                        : null;
        if (target != null && missing(ctx, client, command, args) > 0) {
            return missing < keys
                    ? RespError.TRY_AGAIN
                    : member.askAt(firstSlot, target, client.portsIn(member));
        }
        boolean readOnly =
                client.readOnly()
                        && !(mayLackKeys(ctx, member, firstSlot)
                                && missing(ctx, client, command, args) > 0);
        return member.refusal(
                firstSlot,
                sameSlot,
                keys,
                () -> channels ? 0 : missing(ctx, client, command, args),
                has(client, command, Flag.WRITE),
                command.name().equals("migrate"),
                client.asking() || command.has(Flag.ASKING),
                readOnly || shardChannels,
                channels,
                client.portsIn(member));
    }

    /// {@return whether this node is a replica that may have deleted keys of the slot because they have migrated}
    ///
    /// Only its primary knows then whether a missing key exists.
    private static boolean mayLackKeys(CommandContext ctx, ClusterMember member, int slot) {
        return !member.isPrimary()
                && (ctx.keyspace().moving().slots().contains(slot)
                        || (member.mayHaveLeft(slot) && ctx.keyspace().slotSize(slot) == 0));
    }

    /// {@return whether a key of the command, or of the queued commands that it executes, is in one of `slots`}
    public boolean namesSlot(
            CommandContext ctx, Client client, Command command, Args args, SlotSet slots) {
        if (slots.isEmpty() || (command.isExec() && !client.transaction().isOpen())) {
            return false;
        }
        scanKeys(ctx, client, command, args, false);
        if (keys == 0 || sameSlot) {
            return keys > 0 && slots.contains(firstSlot);
        }
        // Only one shard with a primary port runs such a command. A script counts for all slots.
        return mayUse(ctx, client, command, args, (_, its, key) -> slots.contains(its.slot(key)));
    }

    /// {@return whether the command names a key, and all its keys are in `slots`}
    public static boolean usesOnly(Command command, Args args, SlotSet slots) {
        boolean[] found = new boolean[2];
        command.forEachKey(args, key -> found[slots.contains(args.slot(key)) ? 0 : 1] = true);
        return command.hasKeys() && found[0] && !found[1];
    }

    /// Tells whether a key in the arguments of a command is one of those that matter.
    @FunctionalInterface
    public interface KeyTest {
        boolean matters(int database, Args args, int key);
    }

    /// {@return whether the command, or a queued command that it executes, may use a key that matters} A script may use any key.
    public boolean mayUse(
            CommandContext ctx, Client client, Command command, Args args, KeyTest test) {
        return anyCommand(
                ctx,
                client,
                command,
                args,
                (each, its) -> client.runsScripts(each) || mayUse(each, its, test));
    }

    /// Same, but a script that names keys counts for all keys of their slot, and for no others. A script without flags can still use
    /// other slots, so the caller must check its commands too.
    ///
    /// @param slots whether a slot has a key that matters
    public boolean mayUse(
            CommandContext ctx,
            Client client,
            Command command,
            Args args,
            KeyTest test,
            IntPredicate slots) {
        return anyCommand(
                ctx,
                client,
                command,
                args,
                (each, its) -> {
                    if (!client.runsScripts(each)) {
                        return mayUse(each, its, test);
                    }
                    if (!each.has(Flag.NO_MANDATORY_KEYS)) {
                        // It calls no script. SCRIPT LOAD uses no key, but STANDBY APPLY may use
                        // any.
                        return each.has(Flag.WRITE) || each.has(Flag.MAY_REPLICATE);
                    }
                    return has(client, command, Flag.READS_ANY_KEY)
                            || names(
                                    each,
                                    its,
                                    (_, words, key) -> slots.test(words.slot(key)),
                                    true);
                });
    }

    private boolean anyCommand(
            CommandContext ctx,
            Client client,
            Command command,
            Args args,
            BiPredicate<Command, Args> test) {
        database = client.database();
        if (!command.isExec()) {
            return test.test(command, args);
        }
        Args queuedArgs = ctx.spareArgs();
        for (var cursor = client.transaction().cursor(); cursor.next(queuedArgs); ) {
            Command queued = client.transaction().commandAt(cursor);
            if (test.test(queued, queuedArgs)) {
                return true;
            }
            if (queued.name().equals("select")) {
                select(ctx, queuedArgs);
            }
        }
        return false;
    }

    /// FLUSHALL names no key, and may write to any.
    private boolean mayUse(Command command, Args args, KeyTest test) {
        return names(command, args, test, command.has(Flag.WRITE));
    }

    /// @param withoutKeys the result for a command that names no key
    private boolean names(Command command, Args args, KeyTest test, boolean withoutKeys) {
        boolean[] named = new boolean[2];
        command.forEachKey(
                args,
                key -> {
                    named[0] = true;
                    named[1] |= test.matters(database, args, key);
                });
        return named[0] ? named[1] : withoutKeys;
    }

    private int missing(CommandContext ctx, Client client, Command command, Args args) {
        scanKeys(ctx, client, command, args, true);
        return missing;
    }

    private void scanKeys(
            CommandContext ctx, Client client, Command command, Args args, boolean count) {
        firstSlot = -1;
        sameSlot = true;
        shardChannels = false;
        keys = 0;
        missing = 0;
        countMissing = count;
        database = client.database();
        if (!command.isExec()) {
            lookAt(ctx, command, args);
            return;
        }
        Args queuedArgs = ctx.spareArgs();
        for (var cursor = client.transaction().cursor(); cursor.next(queuedArgs); ) {
            Command queued = client.transaction().commandAt(cursor);
            lookAt(ctx, queued, queuedArgs);
            if (queued.name().equals("select")) {
                select(ctx, queuedArgs);
            }
        }
    }

    private void lookAt(CommandContext ctx, Command command, Args args) {
        command.forEachKey(
                args,
                key -> {
                    int slot = args.slot(key);
                    if (firstSlot < 0) {
                        firstSlot = slot;
                    } else if (slot != firstSlot) {
                        sameSlot = false;
                    }
                    keys++;
                    shardChannels |= command.has(Flag.PUBSUB);
                    // CLUSTERSCAN's cursor has a slot, but is not a key that could have moved.
                    if (countMissing && command.hasKeys() && isMissing(ctx, args, key, slot)) {
                        missing++;
                    }
                });
    }

    /// Does nothing if the number is not valid, as SELECT itself.
    private void select(CommandContext ctx, Args args) {
        if (Decimal.isLong(args.address(1), args.bytes(1))) {
            long number = args.longAt(1);
            database = number >= 0 && number < ctx.keyspace().databases() ? (int) number : database;
        }
    }

    /// An expired key counts as missing. It is not deleted here.
    private boolean isMissing(CommandContext ctx, Args args, int key, int slot) {
        int ref =
                ctx.keyspace()
                        .database(database)
                        .find(slot, args.address(key), args.bytes(key), args.hash(key));
        return ref == CommandContext.MISSING || ctx.finder().isExpired(ref);
    }
}
