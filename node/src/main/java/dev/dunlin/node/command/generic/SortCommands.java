// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.DENYOOM;
import static dev.dunlin.node.command.args.Flag.MOVABLEKEYS;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.READS_ANY_KEY;
import static dev.dunlin.node.command.args.Flag.WRITE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.support.WorkLimit;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.ProcessDirectives;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/// SORT and SORT_RO: the elements of a list, a set or a sorted set, sorted by themselves or by values of other keys.
///
/// Thread: handlers run on the node's loop and never block.
public final class SortCommands {
    private static final KeySpec KEY = KeySpec.first("RO", "access");
    private static final KeySpec PATTERNS = unknown("RO", "access");
    private static final KeySpec STORE = unknown("OW", "update");
    private static final byte[] NOTHING = {};
    private static final byte[] RPUSH = "RPUSH".getBytes(UTF_8);
    private static final int LOGGED_TOGETHER_MAX = 1024;

    private SortCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name      arity  keys                            handler             category                        flags
        command("sort",     -2,   List.of(KEY, PATTERNS, STORE),  SortCommands::sort,         "set sortedset list dangerous", WRITE, DENYOOM, MOVABLEKEYS).emitting("sortstore")
                                                                                      .findingKeysBy(SortCommands::forEachKey),
        command("sort_ro",  -2,   List.of(KEY, PATTERNS),         SortCommands::sortReadOnly, "set sortedset list dangerous", READONLY, MOVABLEKEYS, READS_ANY_KEY)
                                                                                      .findingKeysBy((args, visitor) -> visitor.accept(1))); }
    // spotless:on

    private static KeySpec unknown(String... flags) {
        return new KeySpec(List.of(flags), new KeySpec.Begin.Unknown(), new KeySpec.Find.Unknown());
    }

    /// Visits the key that is sorted and the target of the last STORE.
    private static void forEachKey(Args args, IntConsumer visitor) {
        visitor.accept(1);
        int store = 0;
        for (int i = 2; i < args.count(); i++) {
            if (args.is(i, "limit")) {
                i += 2;
            } else if (args.is(i, "get") || args.is(i, "by")) {
                i++;
            } else if (args.is(i, "store") && i + 1 < args.count()) {
                store = ++i;
            }
        }
        if (store != 0) {
            visitor.accept(store);
        }
    }

    private static void sort(CommandContext ctx, Args args, ReplyWriter reply) {
        run(ctx, args, SortRequest.parse(ctx, args, true), reply);
    }

    private static void sortReadOnly(CommandContext ctx, Args args, ReplyWriter reply) {
        run(ctx, args, SortRequest.parse(ctx, args, false), reply);
    }

    private static void run(CommandContext ctx, Args args, SortRequest request, ReplyWriter reply) {
        int ref = request.stores() ? ctx.write(args, 1) : ctx.read(args, 1);
        boolean exists = ref != CommandContext.MISSING;
        CommandException.check(
                !exists || SortableKeys.has(Entry.kind(ctx.entry(ref))), RespError.WRONG_TYPE);
        boolean isSet = exists && ValueKind.isSet(Entry.kind(ctx.entry(ref)));
        // A set has no order of its own. Every replica must store the same list and, as in Redis, a
        // script never sees the internal order.
        SortRequest order =
                isSet && !request.sorts() && (request.stores() || ctx.client().isScript())
                        ? request.byElements()
                        : request;
        var room = new HeapRoom();
        try (var lookup = new SortLookup(ctx)) {
            List<byte[]> window = List.of();
            if (exists) {
                window =
                        order.sorts()
                                ? sorted(ctx, ref, order, lookup, room)
                                : unsorted(ctx, ref, order, room);
            }
            WorkLimit.requireSteps(ctx, (double) window.size() * request.gets().size());
            if (request.stores()) {
                List<byte[]> results = results(window, request, lookup, room);
                store(ctx, args, request, results, reply);
                if (isSet && request.alphabetic() && request.by() != null && request.sorts()) {
                    logResults(ctx, args, request, results);
                }
            } else {
                reply(window, request, lookup, reply);
            }
        }
    }

    private static List<byte[]> sorted(
            CommandContext ctx, int ref, SortRequest request, SortLookup lookup, HeapRoom room) {
        long size = SortableKeys.count(ctx, ref);
        var order = new SortOrder(request, size, room);
        SortableKeys.forEach(ctx, ref, 0, size, false, order::add);
        if (Entry.kind(ctx.entry(ref)) == ValueKind.SET_TABLE
                && request.stores()
                && request.alphabetic()
                && request.by() != null) {
            // Older logs have this command itself, and each copy of a table has another order.
            order.breakTiesByBytes();
        }
        return order.window(
                lookup, ctx.services().settings().get(ProcessDirectives.LOCALE_COLLATE));
    }

    private static List<byte[]> unsorted(
            CommandContext ctx, int ref, SortRequest request, HeapRoom room) {
        long size = SortableKeys.count(ctx, ref);
        List<byte[]> window = new ArrayList<>();
        SortableKeys.forEach(
                ctx,
                ref,
                request.first(size),
                request.end(size),
                request.descending(),
                (address, bytes) -> window.add(room.keep(HeapRoom.copy(address, bytes))));
        return window;
    }

    private static List<byte[]> results(
            List<byte[]> window, SortRequest request, SortLookup lookup, HeapRoom room) {
        if (request.gets().isEmpty()) {
            return window;
        }
        List<byte[]> results = new ArrayList<>();
        for (byte[] element : window) {
            for (SortPattern pattern : request.gets()) {
                boolean found = lookup.find(pattern, element);
                results.add(
                        room.keep(
                                found ? HeapRoom.copy(lookup.address(), lookup.bytes()) : NOTHING));
            }
        }
        return results;
    }

    private static void store(
            CommandContext ctx,
            Args args,
            SortRequest request,
            List<byte[]> results,
            ReplyWriter reply) {
        if (!results.isEmpty()) {
            SortableKeys.store(ctx, args, request.storeArgument(), results);
            ctx.changed(args, request.storeArgument(), results.size());
        } else {
            ctx.deleteTarget(args, request.storeArgument());
        }
        reply.integer(results.size());
    }

    /// Equal weights keep the order of the set. That depends on its encoding and history, which differ between copies.
    private static void logResults(
            CommandContext ctx, Args args, SortRequest request, List<byte[]> results) {
        if (results.isEmpty() || !ctx.effects().listening()) {
            return;
        }
        byte[] key = args.copy(request.storeArgument());
        ctx.effects().instead(CommandContext.DEL, key);
        for (int from = 0; from < results.size(); from += LOGGED_TOGETHER_MAX) {
            List<byte[]> push = new ArrayList<>(List.of(RPUSH, key));
            push.addAll(
                    results.subList(from, Math.min(results.size(), from + LOGGED_TOGETHER_MAX)));
            ctx.effects().instead(push.toArray(new byte[0][]));
        }
    }

    private static void reply(
            List<byte[]> window, SortRequest request, SortLookup lookup, ReplyWriter reply) {
        List<SortPattern> gets = request.gets();
        reply.array((long) window.size() * Math.max(1, gets.size()));
        for (byte[] element : window) {
            if (gets.isEmpty()) {
                reply.bulk(element);
            }
            for (SortPattern pattern : gets) {
                if (lookup.find(pattern, element)) {
                    reply.bulk(lookup.address(), lookup.bytes());
                } else {
                    reply.nil();
                }
            }
        }
    }
}
