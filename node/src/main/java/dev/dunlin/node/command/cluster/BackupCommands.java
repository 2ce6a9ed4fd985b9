// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.LoadReport;
import dev.dunlin.base.cluster.ReceivedLoad;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.records.HoldState;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/// What `clusterctl` tells a node about backups (ADR 58).
///
/// ```
/// CLUSTER DURABILITY HOLD-SLOTS serial slots [RESTORE]   as "0-99 120"; an empty text releases them
/// CLUSTER DURABILITY LOAD-SLOTS serial                   this connection may use the held slots
/// CLUSTER DURABILITY RESTORED slots unix-ms kept-keys    they were loaded from a copy of that time (ADR 72)
/// CLUSTER DURABILITY REPORT-LOAD text                    a restore, an import or a merge, as a LoadReport (ADR 119)
/// REPLCONF dunlin-backup-made unix-time place place
/// REPLCONF dunlin-backup-failed unix-time
/// REPLCONF dunlin-copy text                      a backup or an archive, as a KnownCopy
/// REPLCONF dunlin-service text                   a follower or a rehearsal, as a ServiceReport
/// ```
///
/// Thread: handlers run on the node's loop.
final class BackupCommands {
    private static final RespError OTHER_HOLD =
            RespError.of("ERR Another recovery has held or released the slots since");
    private static final RespError INVALID_SLOTS = RespError.of("ERR Invalid or out of range slot");

    private BackupCommands() {}

    static void holdSlots(CommandContext ctx, Args args, ReplyWriter reply) {
        var next = new SlotHold(positive(args, 3), slots(args, 4));
        SlotHold current = ctx.services().heldSlots().current();
        CommandException.check(next.equals(current) || next.isNewerThan(current), OTHER_HOLD);
        boolean byRestore = args.count() == 6;
        CommandException.check(!byRestore || args.is(5, SlotHold.RESTORE), RespError.SYNTAX);
        // Slots that have come since the last tick must get their gap before they are released.
        ctx.services().changeFeed().refresh();
        store(ctx, ctx.services().heldSlots().state().next(next, byRestore, importing(ctx)));
        // An archive or a standby must not get the first writes of the load.
        ctx.services().changeFeed().refresh();
        ctx.listeners().blockedKeys().admissionChanged();
        reply.ok();
    }

    static void restored(CommandContext ctx, Args args, ReplyWriter reply) {
        long keptKeys = args.longAt(5);
        CommandException.check(keptKeys >= 0, RespError.SYNTAX);
        ctx.services()
                .records()
                .restartLosses()
                .restored(slots(args, 3), positive(args, 4), keptKeys);
        reply.ok();
    }

    static void reportLoad(CommandContext ctx, Args args, ReplyWriter reply) {
        CommandException.check(args.bytes(3) <= LoadReport.TEXT_BYTES_MAX, RespError.SYNTAX);
        byte[] user = ctx.client().user().getBytes(StandardCharsets.ISO_8859_1);
        var load =
                new ReceivedLoad(
                        FeedCommands.parsed(args, 3, LoadReport::parse),
                        ctx.unixMs(),
                        new String(user, StandardCharsets.UTF_8),
                        ctx.client().link().peerAddress());
        ctx.services().records().recentLoads().add(load);
        reply.ok();
    }

    private static SlotSet slots(Args args, int index) {
        try {
            return SlotSet.parse(args.text(index));
        } catch (IllegalArgumentException _) {
            throw new CommandException(INVALID_SLOTS);
        }
    }

    private static SlotSet importing(CommandContext ctx) {
        var slots = SlotSet.builder();
        ClusterCommands.member(ctx).view().importing().keySet().forEach(slots::add);
        // A replica knows them only from its log.
        ctx.keyspace()
                .openSlots()
                .marks()
                .forEach((slot, mark) -> {
                    if (!mark.migrating()) {
                        slots.add(slot);
                    }
                });
        return slots.build();
    }

    static void loadSlots(CommandContext ctx, Args args, ReplyWriter reply) {
        long serial = positive(args, 3);
        SlotHold current = ctx.services().heldSlots().current();
        CommandException.check(
                serial == current.serial() && !current.slots().isEmpty(), OTHER_HOLD);
        // The gap in the receipts precedes the keys.
        ctx.services().changeFeed().refresh();
        ctx.client().holdSerial(serial);
        reply.ok();
    }

    /// {@return whether these arguments of REPLCONF are one of the reports}
    static boolean isReport(Args args) {
        return (args.count() == 5 && args.is(1, BackupStatus.MADE_OPTION) && args.is(3, "place"))
                || (args.count() == 3
                        && (args.is(1, BackupStatus.FAILED_OPTION)
                                || args.is(1, KnownCopy.OPTION)
                                || args.is(1, ServiceReport.OPTION)));
    }

    /// It also works at a port that hides the cluster, because a backup may reach only that one.
    static void report(CommandContext ctx, Args args, ReplyWriter reply) {
        CommandException.check(ctx.services().clusterEnabled(), RespError.CLUSTER_DISABLED);
        CommandException.check(ctx.services().cluster() != null, RespError.LOADING);
        if (args.is(1, BackupStatus.MADE_OPTION)) {
            ctx.services().records().lastBackup().made(positive(args, 2), args.text(4));
            ctx.services().records().restartLosses().backupMade();
        } else if (args.is(1, KnownCopy.OPTION)) {
            ctx.services().records().knownCopies().add(storedCopy(args));
        } else if (args.is(1, ServiceReport.OPTION)) {
            CommandException.check(args.bytes(2) <= ServiceReport.TEXT_BYTES_MAX, RespError.SYNTAX);
            ctx.services()
                    .records()
                    .serviceReports()
                    .add(FeedCommands.parsed(args, 2, ServiceReport::parse));
        } else {
            ctx.services().records().lastBackup().failed(positive(args, 2));
        }
        reply.ok();
    }

    /// `clusterctl check` logs in to a lost node, so a user who may only make backups must not name one.
    private static KnownCopy storedCopy(Args args) {
        CommandException.check(args.bytes(2) <= KnownCopy.TEXT_BYTES_MAX, RespError.SYNTAX);
        return KnownCopy.parse(args.text(2))
                .filter(copy ->
                        copy.kind() == KnownCopy.Kind.BACKUP
                                || copy.kind() == KnownCopy.Kind.ARCHIVE)
                .orElseThrow(() -> new CommandException(RespError.SYNTAX));
    }

    /// Forgets what was true of the cluster that this node has left.
    static void forget(CommandContext ctx) {
        ctx.services().records().forgetCluster();
        store(ctx, HoldState.NONE);
    }

    private static long positive(Args args, int index) {
        long number = args.longAt(index);
        CommandException.check(number > 0, RespError.SYNTAX);
        return number;
    }

    private static void store(CommandContext ctx, HoldState hold) {
        try {
            ctx.services().heldSlots().replace(hold);
        } catch (IOException e) {
            throw new CommandException(
                    RespError.of("ERR Cannot store the held slots: " + e.getMessage()));
        }
    }
}
