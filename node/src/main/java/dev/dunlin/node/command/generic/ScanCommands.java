// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.LISTS_KEYS;
import static dev.dunlin.node.command.args.Flag.READONLY;

import dev.dunlin.formats.codec.Glob;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.support.ScanOptions;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.offheap.Entry;
import java.util.List;

/// SCAN and KEYS: iterate over all keys, in steps or at once. CLUSTERSCAN is in [ClusterScan]; HSCAN, SSCAN and ZSCAN are with
/// their types.
///
/// Thread: handlers run on the node's loop and never block.
public final class ScanCommands {
    /// In cluster mode the low bits of SCAN's cursor are the slot, as in Valkey, so that an iteration goes through all slots.
    private static final int SLOT_BITS = 14;

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name           arity  keys                       handler              category              flags
        command("scan",         -2,                               ScanCommands::scan,  "keyspace",           READONLY, LISTS_KEYS),
        command("clusterscan",  -2,    KeySpec.first("not_key"),  ClusterScan::scan,   "keyspace",           READONLY),
        command("keys",          2,                               ScanCommands::keys,  "keyspace dangerous", READONLY, LISTS_KEYS)); }
    // spotless:on

    private ScanCommands() {}

    private static void keys(CommandContext ctx, Args args, ReplyWriter reply) {
        var pattern = new Glob(args.copy(1));
        var found = new FoundKeys();
        ctx.database()
                .forEach(ref -> {
                    long entry = ctx.entry(ref);
                    if ((pattern.matchesAll()
                                    || pattern.matches(Entry.key(entry), Entry.keyBytes(entry)))
                            && !ctx.finder().isHidden(ref)) {
                        found.accept(ref);
                    }
                });
        found.write(ctx, reply);
    }

    private static void scan(CommandContext ctx, Args args, ReplyWriter reply) {
        long cursor = ScanOptions.cursor(args, 1);
        ScanOptions options = ScanOptions.parse(args, 2, true);
        var found = new FoundKeys();
        long next = scan(ctx.database(), cursor, options.count(), found);
        found.keep(ctx, options);
        reply.array(2);
        reply.bulk(Long.toUnsignedString(next));
        found.write(ctx, reply);
    }

    /// {@return the next cursor, 0 at the end}
    private static long scan(Database database, long cursor, long count, FoundKeys found) {
        boolean slotted = database.slots() > 1;
        int slot = slotted ? (int) cursor & (database.slots() - 1) : 0;
        long inSlot = slotted ? cursor >>> SLOT_BITS : cursor;
        long buckets = ScanOptions.buckets(count);
        do {
            inSlot = database.scan(slot, inSlot, found);
            if (inSlot == 0) {
                slot = slotAfter(database, slot);
                if (slot == database.slots()) {
                    return 0;
                }
            }
        } while (--buckets > 0 && found.count() < count);
        return slotted ? inSlot << SLOT_BITS | slot : inSlot;
    }

    private static int slotAfter(Database database, int slot) {
        int next = slot + 1;
        while (next < database.slots() && database.slotSize(next) == 0) {
            next++;
        }
        return next;
    }
}
