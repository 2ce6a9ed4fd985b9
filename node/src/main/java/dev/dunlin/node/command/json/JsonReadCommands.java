// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.node.command.args.CommandException.check;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.jsonpath.JsonPath;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonKind;
import dev.dunlin.store.value.json.JsonMatches;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The commands that describe nodes. A JSONPath gets a result for each match, and a legacy path one for the first.
/// As in Redis, each command has its own answers for a missing key, no match and a match of another kind.
final class JsonReadCommands {
    private static final RespError UNKNOWN_SUBCOMMAND =
            RespError.of("ERR unknown subcommand - try `JSON.DEBUG HELP`");

    /// What a node takes in its parent.
    private static final int NODE_BYTES = 4;

    private JsonReadCommands() {}

    static void type(JsonCall call, Args args, ReplyWriter reply) {
        JsonPath path = call.path(args, 2);
        if (reply.resp3()) {
            reply.array(1);
        }
        if (call.read(args, 1) && select(call, path)) {
            each(
                    call,
                    path,
                    null,
                    reply,
                    node -> reply.bulk(JsonReplies.typeName(call.document().kind(node))));
        } else {
            reply.nil();
        }
    }

    static void strlen(JsonCall call, Args args, ReplyWriter reply) {
        JsonPath path = call.path(args, 2);
        if (read(call, args, path, JsonErrors.NO_KEY)) {
            check(select(call, path), JsonErrors.NO_PATH);
            each(
                    call,
                    path,
                    JsonKind.STRING,
                    reply,
                    node -> reply.integer(call.document().stringBytes(node)));
        } else {
            reply.nil();
        }
    }

    static void arrlen(JsonCall call, Args args, ReplyWriter reply) {
        JsonPath path = call.path(args, 2);
        if (read(call, args, path, JsonErrors.NO_KEY)) {
            check(select(call, path), JsonErrors.NO_PATH);
            check(!path.isLegacy() || firstKind(call) == JsonKind.ARRAY, JsonErrors.NO_ARRAY);
            each(
                    call,
                    path,
                    JsonKind.ARRAY,
                    reply,
                    node -> reply.integer(call.document().size(node)));
        } else {
            reply.nil();
        }
    }

    static void objlen(JsonCall call, Args args, ReplyWriter reply) {
        JsonPath path = call.path(args, 2);
        if (read(call, args, path, JsonErrors.NO_OBJECT) && select(call, path)) {
            each(
                    call,
                    path,
                    JsonKind.OBJECT,
                    reply,
                    node -> reply.integer(call.document().size(node)));
        } else {
            reply.nil();
        }
    }

    static void objkeys(JsonCall call, Args args, ReplyWriter reply) {
        JsonPath path = call.path(args, 2);
        if (read(call, args, path, JsonErrors.NO_KEY) && select(call, path)) {
            check(!path.isLegacy() || firstKind(call) == JsonKind.OBJECT, JsonErrors.NO_OBJECT);
            call.spendOnReply(call.document()::size);
            each(call, path, JsonKind.OBJECT, reply, node -> names(call.document(), node, reply));
        } else {
            reply.nil();
        }
    }

    private static void names(JsonDocument document, int object, ReplyWriter reply) {
        reply.array(document.size(object));
        for (int i = 0; i < document.size(object); i++) {
            JsonReplies.name(document, object, i, reply);
        }
    }

    /// `JSON.ARRINDEX key path value [start [stop]]`
    static void arrindex(JsonCall call, Args args, ReplyWriter reply) {
        JsonPath path = call.path(args, 2);
        long start = args.count() > 4 ? args.longAt(4, JsonErrors.NO_INTEGER) : 0;
        long stop = args.count() > 5 ? args.longAt(5, JsonErrors.NO_INTEGER) : 0;
        JsonErrors.requireCount(args.count() <= 6, args);
        JsonDocument wanted = call.parse(args, 3);
        check(call.read(args, 1) && select(call, path), JsonErrors.NO_PATH);
        each(
                call,
                path,
                JsonKind.ARRAY,
                reply,
                node -> reply.integer(indexOf(call, node, wanted, start, stop)));
    }

    /// @param stop exclusive; 0 for the end
    private static int indexOf(
            JsonCall call, int array, JsonDocument wanted, long start, long stop) {
        JsonDocument document = call.document();
        int size = document.size(array);
        call.spend(Math.min((long) size * wanted.usedBytes(), document.usedBytes()) / NODE_BYTES);
        int from = Math.clamp(start < 0 ? size + start : start, 0, Math.max(0, size - 1));
        int to = Math.clamp(stop <= 0 ? size + stop : stop, 0, size);
        for (int i = from; i < to; i++) {
            if (document.same(document.child(array, i), wanted, wanted.root())) {
                return i;
            }
        }
        return -1;
    }

    static void resp(JsonCall call, Args args, ReplyWriter reply) {
        JsonPath path = call.path(args, 2);
        if (call.read(args, 1)) {
            check(select(call, path), JsonErrors.NO_PATH);
            call.spendOnWholeMatches();
            each(
                    call,
                    path,
                    null,
                    reply,
                    node -> JsonReplies.bracketed(call.document(), node, reply));
        } else {
            reply.nil();
        }
    }

    static void debug(JsonCall call, Args args, ReplyWriter reply) {
        if (args.is(1, "help")) {
            reply.array(2);
            reply.bulk("MEMORY <key> [path] - reports memory usage");
            reply.bulk("HELP                - this message");
            return;
        }
        check(args.is(1, "memory"), UNKNOWN_SUBCOMMAND);
        JsonErrors.requireCount(args.count() > 2, args);
        JsonPath path = call.path(args, 3);
        if (call.read(args, 2)) {
            check(select(call, path), JsonErrors.NO_PATH);
            each(call, path, null, reply, node -> reply.integer(memoryBytes(call, node)));
        } else if (path.isLegacy()) {
            reply.integer(0);
        } else {
            reply.array(0);
        }
    }

    private static long memoryBytes(JsonCall call, int node) {
        JsonDocument document = call.document();
        if (node == document.root()) {
            return document.usedBytes();
        }
        long bytes = Math.min(NODE_BYTES + document.treeBytes(node), document.usedBytes());
        call.spend(bytes / NODE_BYTES);
        return bytes;
    }

    /// {@return whether the key exists} For a JSONPath it must.
    private static boolean read(JsonCall call, Args args, JsonPath path, RespError missing) {
        boolean exists = call.read(args, 1);
        check(exists || path.isLegacy(), missing);
        return exists;
    }

    /// {@return false for a legacy path without a match}
    private static boolean select(JsonCall call, JsonPath path) {
        return call.select(path).count() > 0 || !path.isLegacy();
    }

    private static JsonKind firstKind(JsonCall call) {
        return call.document().kind(call.matches().node(0));
    }

    /// @param kind what `result` applies to; null for every kind
    private static void each(
            JsonCall call,
            JsonPath path,
            @Nullable JsonKind kind,
            ReplyWriter reply,
            IntConsumer result) {
        JsonMatches matches = call.matches();
        if (path.isLegacy()) {
            if (kind != null && firstKind(call) != kind) {
                throw JsonErrors.wrongKind(kind);
            }
            result.accept(matches.node(0));
            return;
        }
        reply.array(matches.count());
        for (int i = 0; i < matches.count(); i++) {
            if (kind == null || call.document().kind(matches.node(i)) == kind) {
                result.accept(matches.node(i));
            } else {
                reply.nil();
            }
        }
    }
}
