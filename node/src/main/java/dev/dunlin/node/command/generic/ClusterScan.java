// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.formats.codec.Glob;
import dev.dunlin.node.cluster.ClientPorts;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.support.ScanOptions;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import org.jspecify.annotations.Nullable;

/// CLUSTERSCAN of Valkey 9.1 iterates over the keys of a whole cluster, in the order of the slots.
///
/// The cursor leads clients to the node that has the next slot; see [ClusterCursor]. One call goes through slots that follow each
/// other, as long as this node has them.
///
/// A key that is there all the time is returned at least once, even if slots move meanwhile.
///
/// Thread: lives for one call, on the node's loop.
final class ClusterScan {
    private static final RespError OTHER_SLOT =
            RespError.of("ERR Cursor slot mismatch with SLOT argument");

    private static final String END = "0";

    /// How much of a node's run id a cursor contains.
    private static final int FINGERPRINT_CHARS = 10;

    private final ClusterMember member;
    private final ClusterView view;
    private final Database database;
    private final String me;
    private final ClientPorts ports;

    private ClusterScan(ClusterMember member, Database database, String runId, ClientPorts ports) {
        this.ports = ports;
        this.member = member;
        this.view = member.view();
        this.database = database;
        this.me = runId.substring(0, FINGERPRINT_CHARS);
    }

    static void scan(CommandContext ctx, Args args, ReplyWriter reply) {
        ClusterMember member = ctx.services().cluster();
        if (member == null) {
            throw new CommandException(RespError.CLUSTER_DISABLED);
        }
        ScanOptions options = ScanOptions.parse(args, 2, true);
        var found = new FoundKeys();
        var scan =
                new ClusterScan(
                        member,
                        ctx.database(),
                        ctx.services().observation().runId(),
                        ctx.client().portsIn(member));
        ClusterCursor next = scan.next(args, options, found);
        found.keep(ctx, options);
        reply.array(2);
        reply.bulk(next == null ? END : next.toString());
        found.write(ctx, reply);
    }

    /// {@return the next cursor, or null at the end}
    private @Nullable ClusterCursor next(Args args, ScanOptions options, FoundKeys found) {
        int wanted = options.slot();
        Glob pattern = options.pattern();
        byte[] key = pattern == null ? null : pattern.keyOfSlot();
        int ofPattern = key == null ? ScanOptions.ALL_SLOTS : Slot.ofKey(key);
        int only = wanted < 0 ? ofPattern : wanted;
        ClusterCursor cursor = args.is(1, END) ? null : ClusterCursor.parse(args, 1);
        if (cursor != null && wanted >= 0 && cursor.slot() != wanted) {
            throw new CommandException(OTHER_SLOT);
        }
        if (only >= 0 && ofPattern >= 0 && only != ofPattern) {
            return null;
        }
        if (cursor == null || cursor.slot() < only) {
            return ClusterCursor.startOf(Math.max(only, 0));
        }
        return only >= 0 && cursor.slot() > only
                ? null
                : read(resumed(cursor), only, options.count(), found);
    }

    /// {@return the cursor with a position that is valid here, and with the migration that its slot
    /// is in now}
    private ClusterCursor resumed(ClusterCursor cursor) {
        int slot = cursor.slot();
        if (!isServed(slot)) {
            // The slot is on its way to here, and the client was sent after it.
            return cursor.reader() == null
                    ? new ClusterCursor(me, "", null, slot, positionHere(cursor))
                    : new ClusterCursor(
                            cursor.source(), cursor.move(), me, slot, positionHere(cursor));
        }
        NodeView target = targetOf(slot);
        String move = moveOf(slot);
        boolean sameMove = cursor.source().equals(me) && cursor.move().equals(move);
        if (sameMove && cursor.reader() != null && target != null) {
            throw new CommandException(member.askAt(slot, target, ports));
        }
        // A position that was reached while keys left says nothing about keys that have come back.
        boolean valid = cursor.reader() != null || cursor.move().isEmpty() || sameMove;
        return new ClusterCursor(me, move, null, slot, valid ? positionHere(cursor) : 0);
    }

    private long positionHere(ClusterCursor cursor) {
        return cursor.owner().equals(me) ? cursor.position() : 0;
    }

    /// {@return the next cursor, or null at the end}
    ///
    /// @param only the last slot to read, or -1
    private @Nullable ClusterCursor read(
            ClusterCursor from, int only, long count, FoundKeys found) {
        long buckets = ScanOptions.buckets(count);
        ClusterCursor at = from;
        do {
            long position = database.scan(at.slot(), at.position(), found);
            ClusterCursor next = position == 0 ? after(at, only) : at.at(position);
            if (next == null || !next.owner().equals(me)) {
                return next;
            }
            at = next;
        } while (--buckets > 0 && found.count() < count);
        return at;
    }

    /// {@return where to go on when this node has nothing more of a slot, or null at the end}
    private @Nullable ClusterCursor after(ClusterCursor done, int only) {
        int slot = done.slot();
        if (done.reader() == null && !done.move().isEmpty()) {
            return new ClusterCursor(me, done.move(), "", slot, 0);
        }
        if (slot == only) {
            return null;
        }
        int next = slot + 1;
        while (next < Slot.COUNT
                && isServed(next)
                && database.slotSize(next) == 0
                && targetOf(next) == null) {
            next++;
        }
        if (next == Slot.COUNT) {
            return null;
        }
        return isServed(next)
                ? new ClusterCursor(me, moveOf(next), null, next, 0)
                : ClusterCursor.startOf(next);
    }

    /// {@return whether the slot belongs to this node or, if it is a replica, to its primary}
    private boolean isServed(int slot) {
        NodeView owner = view.ownerOf(slot);
        NodeView primary = view.isPrimary() ? view.me() : view.myPrimary();
        return owner != null && primary != null && owner.id().equals(primary.id());
    }

    /// {@return the node to which the slot is being migrated, or null}
    private @Nullable NodeView targetOf(int slot) {
        NodeId target = view.migrating().get(slot);
        return target == null ? null : view.node(target);
    }

    /// {@return what identifies this migration of the slot, or an empty text}
    private String moveOf(int slot) {
        return targetOf(slot) == null ? "" : Long.toString(member.moveOf(slot));
    }
}
