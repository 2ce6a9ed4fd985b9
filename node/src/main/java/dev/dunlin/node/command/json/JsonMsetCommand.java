// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.node.command.args.CommandException.check;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.jsonpath.Dialect;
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
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// `JSON.MSET key path value [key path value ...]`
///
/// As in Redis, every path is judged against the documents as they were before the command. A value is left out if it
/// has no parent then, or if an earlier value has removed its place.
final class JsonMsetCommand {
    /// @param routes null if the path can be followed again
    private record Step(int key, Placement placement, @Nullable JsonRoutes routes) {
        PortableLog.Write write() {
            return new PortableLog.Write(key, key + 2, key + 3);
        }
    }

    private final JsonCall call;
    private final Args args;

    /// What the command adds to each existing document, by its entry.
    private final Map<Integer, Long> addedBytes = new HashMap<>();

    /// The most that one value frees in each. Several values may replace the same nodes.
    private final Map<Integer, Long> freedBytes = new HashMap<>();

    /// The entries into which routes lead, and then the arguments that name them. Replacing their blocks would make
    /// the routes invalid.
    private final Set<Integer> routedEntries = new HashSet<>();

    private final Set<Integer> routedKeys = new HashSet<>();
    private long routeBytes;

    /// Null if the command is logged as it is.
    private @Nullable PortableLog log;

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
            if (call.reopen(args, key) && routedEntries.contains(call.value().ref())) {
                requireRoom();
                routedKeys.add(key);
            }
        }
        if (call.ambiguity().exists()) {
            log = prepareLog(steps);
        }
        call.commit();
        for (Step step : steps) {
            if (step.placement() != Placement.NOWHERE && apply(step)) {
                call.ctx().changed(args, step.key());
            }
        }
        for (Step step : steps) {
            call.reopen(args, step.key());
            call.value().tidy();
        }
        if (log != null) {
            existingKeys(steps).forEach(log::finish);
        }
    }

    private PortableLog prepareLog(List<Step> steps) {
        var prepared = new PortableLog(call, args);
        for (Step step : steps) {
            if (step.routes() == null) {
                prepared.expect(step.write());
            } else if (step.placement() == Placement.MATCHES) {
                call.reopen(args, step.key());
                prepared.expect(step.write(), step.routes());
            } else if (step.placement() == Placement.NEW_MEMBER) {
                prepared.expect(step.write());
                prepared.requireWhole();
            }
        }
        prepared.choose(existingKeys(steps).toArray());
        return prepared;
    }

    /// {@return one argument for each document}
    private IntStream existingKeys(List<Step> steps) {
        Set<Integer> entries = new HashSet<>();
        return steps.stream()
                .mapToInt(Step::key)
                .filter(key -> call.reopen(args, key) && entries.add(call.value().ref()));
    }

    /// Refuses the values so far if they make the open document too large.
    private void requireRoom() {
        long added = addedBytes.getOrDefault(call.value().ref(), 0L);
        call.requireRoom(added, freedBytes.getOrDefault(call.value().ref(), 0L), added);
    }

    private Step plan(int key) {
        boolean exists = call.write(args, key);
        JsonPath path = call.path(args, key + 1);
        if (path.isRoot()) {
            JsonDocument draft = call.parse(args, key + 2);
            if (exists) {
                addedBytes.merge(call.value().ref(), (long) draft.usedBytes(), Long::sum);
                freedBytes.put(call.value().ref(), call.value().liveBytes());
            }
            return new Step(key, Placement.MATCHES, null);
        }
        check(exists, JsonSetCommands.NOT_AT_ROOT);
        int entry = call.value().ref();
        Placement placement = Placement.find(call, path, true, true);
        boolean repeated = addedBytes.containsKey(entry);
        if (placement == Placement.NOWHERE && repeated && call.matches().count() > 0) {
            // The parent is no object yet, but an earlier value may make it one. Dunlin 1.1.0 left
            // the value out.
            call.ambiguity().note();
            placement = call.ambiguity().is(Dialect.DUNLIN_LOG) ? placement : Placement.NEW_MEMBER;
        }
        call.changes().toReplace();
        long added =
                addedBytes.merge(
                        entry,
                        placement.addedBytes(call, path, call.parse(args, key + 2)),
                        Long::sum);
        if (placement != Placement.NOWHERE && !call.hasRoom(added)) {
            freedBytes.merge(entry, placement.growth(call, null).freedBytes(), Math::max);
            requireRoom();
        }
        // An index from the end selects another element after an earlier value has replaced the
        // array.
        if (path.isStatic() && !(repeated && args.text(key + 1).contains("[-"))) {
            return new Step(key, placement, null);
        }
        JsonRoutes routes = call.changes().routes();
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
        JsonRoutes routes = step.routes();
        if (routes == null) {
            boolean changed = applyStatic(step, path, draft);
            if (changed && log != null) {
                log.applied(step.write());
            }
            return changed;
        }
        call.reopen(args, key);
        JsonEditor editor = call.value().edit();
        boolean changed = false;
        for (int i = 0; i < routes.count(); i++) {
            boolean put = step.placement().put(call, editor, routes.node(i), path, draft);
            if (put && log != null) {
                log.applied(step.write(), routes, routes.original(i));
            }
            changed |= put;
        }
        return changed;
    }

    private boolean applyStatic(Step step, JsonPath path, JsonDocument draft) {
        int key = step.key();
        if (!call.reopen(args, key)) {
            JsonSetCommands.create(call, args, key, draft, Database.NO_EXPIRY);
            return true;
        }
        if (path.isRoot() && !routedKeys.contains(key)) {
            call.value().replace(draft);
            return true;
        }
        Placement placement = step.placement();
        JsonMatches only =
                placement == Placement.MATCHES ? call.select(path) : call.selectParents(path);
        return only.count() > 0
                && placement.put(call, call.value().edit(), only.node(0), path, draft);
    }
}
