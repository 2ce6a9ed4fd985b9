// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.store.value.json.JsonDocument.NONE;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.jsonpath.JsonPath;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.value.json.JsonDeletion;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonEditor;
import dev.dunlin.store.value.json.JsonMatches;
import dev.dunlin.store.value.json.JsonRoutes;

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
        // Only the path of the root removes the root. A filter that has tested it does not.
        if (!path.isRoot() && call.matches().parent(0) == NONE) {
            reply.integer(0);
            return;
        }
        int removed = path.isRoot() ? 1 : removeMatches(call);
        if (path.isRoot() || call.document().size(call.document().root()) == 0) {
            // Not through the context, which would add the event `del`.
            call.ctx().database().delete(args.slot(1), call.value().ref(), args.hash(1));
            call.ctx().changed(args, 1);
        } else {
            call.changed(args);
        }
        reply.integer(removed);
    }

    private static int removeMatches(JsonCall call) {
        JsonMatches matches = call.matches();
        HeapRoom.require((long) JsonDeletion.MATCH_HEAP_BYTES * matches.count());
        if (matches.mayNest()) {
            JsonRoutes routes = call.findRoutes();
            for (int i = 0; i < matches.count(); i++) {
                if (routes.isInsideAnother(i)) {
                    matches.skip(i);
                }
            }
        }
        return JsonDeletion.remove(call.value(), matches);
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
        JsonEditor editor = call.editContainers();
        for (int i = 0; i < matches.count(); i++) {
            int node = call.target(i);
            if (node == NONE) {
                left -= matches.node(i) == NONE ? 0 : 1;
            } else if (document.kind(node).isNumber()) {
                editor.setInteger(node, 0);
            } else {
                editor.clear(node);
            }
        }
        call.changed(args);
        reply.integer(left);
    }
}
