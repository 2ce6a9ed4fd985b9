// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.SKIP_KEYMISS;
import static dev.dunlin.node.command.args.Flag.STALE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.docs.HelpText;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.support.KeyMemory;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.observe.MemoryFacts;
import dev.dunlin.node.observe.MemoryReport;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.ValueParts;
import java.util.ArrayList;
import java.util.List;

/// MEMORY: what uses how much memory.
///
/// Thread: handlers run on the node's loop and never block.
public final class MemoryCommands {
    private MemoryCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        container("memory", -2, "", List.of(
            //       name                  arity  keys                            handler                     category  flags
            command("memory|doctor",        2,                                    MemoryCommands::doctor,      ""),
            command("memory|help",          2,                                    MemoryCommands::help,        "",      LOADING, STALE),
            command("memory|malloc-stats",  2,                                    MemoryCommands::mallocStats, ""),
            command("memory|purge",         2,                                    MemoryCommands::purge,       ""),
            command("memory|stats",         2,                                    MemoryCommands::stats,       ""),
            command("memory|usage",        -3,    KeySpec.range(2, 0, 1, "RO"),   MemoryCommands::usage,       "",      READONLY)), SKIP_KEYMISS)); }
    // spotless:on

    private static void doctor(CommandContext ctx, Args args, ReplyWriter reply) {
        MemoryFacts memory = MemorySection.read(ctx);
        int replicas = 0;
        int clients = 0;
        for (Client client : ctx.services().clients()) {
            replicas += client.replica() ? 1 : 0;
            clients += client.replica() ? 0 : 1;
        }
        reply.verbatim("txt", MemoryReport.text(memory, replicas, clients).getBytes(UTF_8));
    }

    private static void mallocStats(CommandContext ctx, Args args, ReplyWriter reply) {
        MemoryFacts memory = MemorySection.read(ctx);
        String text =
                "allocator: dunlin-slab\nallocated: %d\nresident: %d\npending entries: %d\n"
                        .formatted(
                                memory.allocated(),
                                memory.allocatorResident(),
                                memory.pendingEntries());
        reply.verbatim("txt", text.getBytes(UTF_8));
    }

    private static void purge(CommandContext ctx, Args args, ReplyWriter reply) {
        ctx.services().purgeMemory();
        reply.ok();
    }

    private static void usage(CommandContext ctx, Args args, ReplyWriter reply) {
        long samples = KeyMemory.SAMPLES_DEFAULT;
        for (int i = 3; i < args.count(); i += 2) {
            if (!args.is(i, "samples") || i + 1 >= args.count()) {
                throw new CommandException(RespError.SYNTAX);
            }
            samples = args.longAt(i + 1);
            if (samples < 0) {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        int ref = ctx.peek(args, 2);
        if (ref == CommandContext.MISSING) {
            reply.nil();
            return;
        }
        reply.integer(KeyMemory.bytes(ctx, ref, samples == 0 ? Long.MAX_VALUE : samples));
    }

    private static void stats(CommandContext ctx, Args args, ReplyWriter reply) {
        MemoryFacts memory = MemorySection.read(ctx);
        List<Database> databases = new ArrayList<>();
        long keys = 0;
        for (int i = 0; i < ctx.keyspace().databases(); i++) {
            Database database = ctx.keyspace().database(i);
            if (database.size() > 0) {
                databases.add(database);
                keys += database.size();
            }
        }
        long dataset = Math.max(0, memory.used() - memory.overhead());
        long sinceStart = Math.max(0, memory.used() - memory.startup());
        reply.map(27 + databases.size());
        field(reply, "peak.allocated", memory.peak());
        field(reply, "total.allocated", memory.used());
        field(reply, "startup.allocated", memory.startup());
        field(reply, "replication.backlog", memory.log());
        field(reply, "clients.slaves", memory.replicaClients());
        field(reply, "clients.normal", memory.normalClients());
        field(reply, "cluster.links", 0);
        field(reply, "aof.buffer", 0);
        field(reply, "lua.caches", memory.scripts().scriptBytes());
        field(reply, "functions.caches", memory.scripts().libraryBytes());
        for (Database database : databases) {
            reply.bulk("db." + database.number());
            reply.map(3);
            field(
                    reply,
                    "overhead.hashtable.main",
                    database.size() * ValueParts.INDEX_BYTES_PER_ENTRY);
            field(
                    reply,
                    "overhead.hashtable.expires",
                    (long) database.expiringCount() * Integer.BYTES);
            field(reply, "overhead.hashtable.slot-to-keys", 0);
        }
        field(reply, "overhead.total", memory.overhead());
        field(reply, "keys.count", keys);
        field(reply, "keys.bytes-per-key", keys == 0 ? 0 : sinceStart / keys);
        field(reply, "dataset.bytes", dataset);
        ratio(reply, "dataset.percentage", 100.0 * dataset, sinceStart);
        ratio(reply, "peak.percentage", 100.0 * memory.used(), memory.peak());
        field(reply, "allocator.allocated", memory.allocated());
        field(reply, "allocator.active", memory.allocatorResident());
        field(reply, "allocator.resident", memory.allocatorResident());
        ratio(reply, "allocator-fragmentation.ratio", memory.allocatorFragmentation(), 1);
        field(
                reply,
                "allocator-fragmentation.bytes",
                memory.allocatorResident() - memory.allocated());
        ratio(reply, "allocator-rss.ratio", 1, 1);
        field(reply, "allocator-rss.bytes", 0);
        ratio(reply, "rss-overhead.ratio", (double) memory.resident(), memory.allocatorResident());
        field(reply, "rss-overhead.bytes", memory.resident() - memory.allocatorResident());
        ratio(reply, "fragmentation", memory.fragmentation(), 1);
        field(reply, "fragmentation.bytes", memory.fragmentationBytes());
    }

    private static void field(ReplyWriter reply, String name, long value) {
        reply.bulk(name);
        reply.integer(value);
    }

    private static void ratio(ReplyWriter reply, String name, double part, long whole) {
        reply.bulk(name);
        reply.number(whole == 0 ? 0 : part / whole);
    }

    private static void help(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "MEMORY",
                List.of(
                        "DOCTOR",
                        "    Return memory problems reports.",
                        "MALLOC-STATS",
                        "    Return internal statistics report from the memory allocator.",
                        "PURGE",
                        "    Attempt to purge dirty pages for reclamation by the allocator.",
                        "STATS",
                        "    Return information about the memory usage of the server.",
                        "USAGE <key> [SAMPLES <count>]",
                        "    Return memory in bytes used by <key> and its value. Nested values are",
                        "    sampled up to <count> times (default: 5, 0 means sample all)."));
    }
}
