// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.node.command.args.CommandException.check;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.jsonpath.JsonPath;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonEditor;
import dev.dunlin.store.value.json.JsonMatches;
import dev.dunlin.store.value.json.JsonRoutes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// `JSON.MSET key path value [key path value ...]`
///
/// As in Redis, every path is judged against the documents as they were before the command. A value is left out if it
/// has no parent then, or if an earlier value has removed its place.
final class JsonMsetCommand {
    /// @param routes null if the path can be followed again
    private record Step(int key, Placement placement, @Nullable JsonRoutes routes) {}

    private final JsonCall call;
    private final Args args;

    /// What the command adds to each existing document, by its entry.
    private final Map<Integer, Long> addedBytes = new HashMap<>();

    /// The entries into which routes lead, and then the arguments that name them. Replacing their blocks would make
    /// the routes invalid.
    private final Set<Integer> routedEntries = new HashSet<>();

    private final Set<Integer> routedKeys = new HashSet<>();
    private long routeBytes;

    private JsonMsetCommand(JsonCall call, Args args) {
        this.call = call;
        this.args = args;
    }

    static void mset(JsonCall call, Args args, ReplyWriter reply) {
        JsonErrors.requireCount(args.count() % 3 == 1, args);
        new JsonMsetCommand(call, args).run();
        reply.ok();
    }

    private void run() {
        List<Step> steps = new ArrayList<>();
        for (int key = 1; key < args.count(); key += 3) {
            steps.add(plan(key));
        }
        for (int key = 1; key < args.count() && !routedEntries.isEmpty(); key += 3) {
            if (routedEntries.contains(find(key))) {
                call.open(args, key, find(key));
                call.requireRoom(addedBytes.getOrDefault(find(key), 0L));
                routedKeys.add(key);
            }
        }
        call.commit();
        for (Step step : steps) {
            if (step.placement() != Placement.NOWHERE && apply(step)) {
                call.ctx().changed(args, step.key());
            }
        }
        for (Step step : steps) {
            call.open(args, step.key(), find(step.key()));
            call.value().tidy();
        }
    }

    private Step plan(int key) {
        boolean exists = call.write(args, key);
        JsonPath path = call.path(args, key + 1);
        if (path.isRoot()) {
            JsonDocument draft = call.parse(args, key + 2);
            if (exists) {
                addedBytes.merge(call.value().ref(), (long) draft.usedBytes(), Long::sum);
            }
            return new Step(key, Placement.MATCHES, null);
        }
        check(exists, JsonSetCommands.NOT_AT_ROOT);
        int entry = call.value().ref();
        Placement placement = Placement.find(call, path, true, true);
        boolean repeated = addedBytes.containsKey(entry);
        addedBytes.put(
                entry,
                placement.requireRoom(
                        call, path, call.parse(args, key + 2), addedBytes.getOrDefault(entry, 0L)));
        // An index from the end selects another element after an earlier value has replaced the
        // array.
        if (path.isStatic() && !(repeated && args.text(key + 1).contains("[-"))) {
            return new Step(key, placement, null);
        }
        JsonRoutes routes = call.findRoutes();
        routeBytes += routes.heapBytes();
        HeapRoom.require(routeBytes);
        routedEntries.add(entry);
        return new Step(key, placement, routes);
    }

    /// {@return whether the document has changed}
    private boolean apply(Step step) {
        int key = step.key();
        JsonPath path = call.path(args, key + 1);
        JsonDocument draft = call.parse(args, key + 2);
        if (!call.open(args, key, find(key))) {
            JsonSetCommands.create(call, args, key, draft, Database.NO_EXPIRY);
            return true;
        }
        if (path.isRoot() && !routedKeys.contains(key)) {
            call.value().replace(draft);
            return true;
        }
        Placement placement = step.placement();
        JsonEditor editor = call.value().edit();
        JsonRoutes routes = step.routes();
        if (routes == null) {
            JsonMatches only =
                    placement == Placement.MATCHES ? call.select(path) : call.selectParents(path);
            return only.count() > 0 && placement.put(call, editor, only.node(0), path, draft);
        }
        boolean changed = false;
        for (int i = 0; i < routes.count(); i++) {
            changed |= placement.put(call, editor, routes.node(call.document(), i), path, draft);
        }
        return changed;
    }

    private int find(int key) {
        return call.ctx()
                .database()
                .find(args.slot(key), args.address(key), args.bytes(key), args.hash(key));
    }
}
