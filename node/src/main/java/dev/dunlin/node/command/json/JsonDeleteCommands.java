// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.store.value.json.JsonDocument.NONE;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.jsonpath.Dialect;
import dev.dunlin.node.jsonpath.JsonPath;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.value.json.JsonDeletion;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonEditor;
import dev.dunlin.store.value.json.JsonGrowth;
import dev.dunlin.store.value.json.JsonMatches;

/// JSON.DEL, JSON.FORGET and JSON.CLEAR.
final class JsonDeleteCommands {
    private JsonDeleteCommands() {}

    /// As in Redis 8.8, removing the last child of the root deletes the key.
    static void del(JsonCall call, Args args, ReplyWriter reply) {
        JsonPath path = call.path(args, 2);
        if (!call.write(args, 1) || call.select(path).count() == 0) {
            reply.integer(0);
            return;
        }
        // In a log of Dunlin 1.1.0, a filter selects a scalar root. That has deleted the key.
        boolean root = call.matches().parent(0) == NONE;
        if (root) {
            call.changes().prepare(args, 3, 3);
            call.changes().applied(0);
        }
        int removed = root ? 1 : removeMatches(call, args);
        if (root || call.document().size(call.document().root()) == 0) {
            // Not through the context, which would add the event `del`.
            call.ctx().database().delete(args.slot(1), call.value().ref(), args.hash(1));
            call.changes().finish();
            call.ctx().changed(args, 1);
        } else {
            call.changed(args);
        }
        reply.integer(removed);
    }

    private static int removeMatches(JsonCall call, Args args) {
        JsonMatches matches = call.matches();
        HeapRoom.require((long) JsonDeletion.MATCH_HEAP_BYTES * matches.count());
        MatchChanges changes = call.changes();
        changes.skipInner();
        changes.skipJoined();
        if (matches.count() > 1 && call.ambiguity().isSought() && changes.anyNameHas('+')) {
            // Redis removes such members in another order.
            call.ambiguity().note();
        }
        // In Redis, an index that matches twice removes two elements.
        boolean ofRedis = call.ambiguity().is(Dialect.REDIS_LOG);
        if (matches.repeats()) {
            call.ambiguity().note();
            if (ofRedis) {
                changes.logWhole();
            }
        }
        changes.prepare(args, 3, 3);
        return JsonDeletion.remove(call.value(), matches, ofRedis, changes::removed);
    }

    /// Empties containers and sets numbers to 0. Those that are so already do not count.
    static void clear(JsonCall call, Args args, ReplyWriter reply) {
        JsonDocument document = call.document();
        JsonMatches matches = call.matches();
        int left = call.selectToChange(args, call.path(args, 2), _ -> true);
        for (int i = 0; i < matches.count(); i++) {
            int node = matches.node(i);
            if (document.kind(node).isNumber()
                    ? document.doubleValue(node) == 0
                    : document.size(node) == 0) {
                matches.skip(i);
                left--;
            }
        }
        if (left == 0) {
            reply.integer(0);
            return;
        }
        if (args.count() > 3) {
            // Redis refuses further arguments.
            call.ambiguity().note();
        }
        call.requireBlockRoom(JsonGrowth.ofScalars(left));
        MatchChanges changes = call.changes();
        changes.toRewrite();
        JsonEditor editor = changes.edit(args, 3, 3);
        for (int i = 0; i < matches.count(); i++) {
            int node = changes.target(i);
            if (node == NONE) {
                left -= matches.node(i) == NONE ? 0 : 1;
            } else if (document.kind(node).isNumber()) {
                editor.setInteger(node, 0);
                changes.rewritten(i, true);
            } else {
                editor.clear(node);
                changes.rewritten(i, false);
            }
        }
        call.changed(args);
        reply.integer(left);
    }
}
