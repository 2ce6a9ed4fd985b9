// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.node.command.args.CommandException.check;
import static dev.dunlin.store.value.json.JsonDocument.NONE;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.jsonpath.JsonPath;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonEditor;
import dev.dunlin.store.value.json.JsonGrowth;

/// JSON.SET and JSON.MERGE. Both keep the key's TTL, unless an option of JSON.SET gives a new one.
final class JsonSetCommands {
    static final RespError NOT_AT_ROOT =
            RespError.of("ERR new objects must be created at the root");

    private static final byte[] JSON_SET = "JSON.SET".getBytes(US_ASCII);
    static final byte[] PEXPIREAT = "PEXPIREAT".getBytes(US_ASCII);

    private JsonSetCommands() {}

    static void set(JsonCall call, Args args, ReplyWriter reply) {
        CommandContext ctx = call.ctx();
        var options = JsonSetOptions.parse(args, ctx.unixMs());
        // Copied first, because that fails if the Java heap is full.
        byte[][] plain =
                options.rewritten() && ctx.effects().listening()
                        ? new byte[][] {JSON_SET, args.copy(1), args.copy(2), args.copy(3)}
                        : null;
        if (!store(call, args, options)) {
            reply.nil();
            return;
        }
        call.changed(args);
        if (plain != null && !call.changes().replacesCommand()) {
            ctx.effects().instead(plain);
        }
        long expireAtMs = options.expireAtMs();
        if (expireAtMs != Database.NO_EXPIRY) {
            ctx.database().setExpiry(args.slot(1), call.value().ref(), args.hash(1), expireAtMs);
            ctx.listeners().emit("expire", args, 1);
            if (plain != null) {
                ctx.effects()
                        .instead(PEXPIREAT, plain[1], Long.toString(expireAtMs).getBytes(US_ASCII));
            }
        }
        reply.ok();
    }

    /// {@return whether the value was stored}
    private static boolean store(JsonCall call, Args args, JsonSetOptions options) {
        boolean exists = call.write(args, 1);
        JsonDocument draft = call.parse(args, 3);
        JsonPath path = call.path(args, 2);
        if (!exists) {
            if (options.mayAdd()) {
                check(path.isRoot(), NOT_AT_ROOT);
                create(call, args, 1, draft, options.expireAtMs());
            }
            return options.mayAdd();
        }
        if (path.isRoot()) {
            if (options.mayReplace()) {
                call.value().replace(draft);
            }
            return options.mayReplace();
        }
        return place(
                call,
                args,
                Placement.find(call, path, options.mayReplace(), options.mayAdd()),
                path,
                draft,
                false);
    }

    static void merge(JsonCall call, Args args, ReplyWriter reply) {
        for (int i = JsonSetOptions.FIRST; i < args.count(); i += 2) {
            check(JsonSetOptions.isFormat(args, i), RespError.SYNTAX);
        }
        boolean exists = call.write(args, 1);
        JsonDocument patch = call.parse(args, 3);
        JsonPath path = call.path(args, 2);
        if (!exists) {
            check(path.isRoot(), NOT_AT_ROOT);
            create(call, args, 1, patch, Database.NO_EXPIRY);
        } else if (!place(call, args, Placement.find(call, path, true, true), path, patch, true)) {
            reply.nil();
            return;
        }
        call.changed(args);
        reply.ok();
    }

    /// @param merges whether the draft is a patch for existing nodes. As in Redis, a new node keeps the patch's nulls
    private static boolean place(
            JsonCall call,
            Args args,
            Placement placement,
            JsonPath path,
            JsonDocument draft,
            boolean merges) {
        if (placement == Placement.NOWHERE) {
            return false;
        }
        MatchChanges changes = call.changes();
        if (merges) {
            changes.toRewrite();
        } else {
            changes.toReplace();
        }
        long bytes = placement.addedBytes(call, path, draft);
        if (!call.hasRoom(bytes)) {
            JsonGrowth growth = placement.growth(call, merges ? draft : null);
            call.requireRoom(bytes, growth.freedBytes(), bytes + growth.copiedBytes());
        }
        JsonEditor editor = changes.edit(args, 3, 4);
        for (int i = 0; i < call.matches().count(); i++) {
            int node = changes.target(i);
            if (merges && placement == Placement.MATCHES && node != NONE) {
                boolean number = call.document().kind(node).isNumber();
                editor.merge(node, draft, draft.root());
                changes.rewritten(i, number);
            } else if (placement.put(call, editor, node, path, draft)) {
                changes.applied(i);
            }
        }
        return true;
    }

    /// Adds a key with the draft as its document, and opens it.
    static void create(JsonCall call, Args args, int key, JsonDocument draft, long expireAtMs) {
        Database database = call.ctx().database();
        int ref =
                database.insert(
                        args.slot(key),
                        args.address(key),
                        args.bytes(key),
                        args.hash(key),
                        ValueKind.JSON,
                        draft.usedBytes(),
                        expireAtMs);
        draft.copyTo(Entry.value(call.ctx().entry(ref)));
        call.open(args, key, ref);
    }
}
