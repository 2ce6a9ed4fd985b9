// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.store.value.json.JsonDocument.NONE;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.jsonpath.Ambiguity;
import dev.dunlin.node.jsonpath.Dialect;
import dev.dunlin.node.jsonpath.JsonPath;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonEditor;
import dev.dunlin.store.value.json.JsonKind;
import dev.dunlin.store.value.json.JsonMatches;
import dev.dunlin.store.value.json.JsonRoutes;
import java.util.BitSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Takes a write through the matches of one path: which of them it changes, in which order, and what it logs.
///
/// A write that changes containers first says how it treats matches inside others. It then calls [#edit], changes each
/// [#target], and reports each change.
///
/// Thread: owned by the node's loop.
final class MatchChanges {
    private final JsonCall call;
    private final JsonMatches matches;
    private final Ambiguity ambiguity;

    private @Nullable JsonRoutes routes;
    private boolean followsRoutes;

    /// Null for the order of the matches.
    private int @Nullable [] order;

    /// The node whose result a legacy path gets, or NONE for the last match.
    private int repliedNode = NONE;

    private record Logged(PortableLog log, PortableLog.Write write) {}

    /// Null if the command is logged as it is.
    private @Nullable Logged logged;

    private boolean logsWhole;

    MatchChanges(JsonCall call, JsonMatches matches, Ambiguity ambiguity) {
        this.call = call;
        this.matches = matches;
        this.ambiguity = ambiguity;
    }

    void clear() {
        routes = null;
        followsRoutes = false;
        order = null;
        repliedNode = NONE;
        logged = null;
        logsWhole = false;
    }

    /// The first call must precede all changes.
    JsonRoutes routes() {
        if (routes == null) {
            routes = new JsonRoutes(call.document(), matches, HeapRoom::require);
        }
        return routes;
    }

    // Matches inside others

    boolean nest() {
        return matches.mayNest()
                && IntStream.range(0, matches.count()).anyMatch(routes()::isInsideAnother);
    }

    /// Leaves them out.
    void skipInner() {
        for (int i = matches.mayNest() ? matches.count() - 1 : -1; i >= 0; i--) {
            if (routes().isInsideAnother(i)) {
                skip(i);
            }
        }
    }

    /// In a log of Redis, also leaves out those of [JoinedRoutes].
    void skipJoined() {
        boolean ofRedis = ambiguity.is(Dialect.REDIS_LOG);
        if (matches.count() > 1 && (ofRedis || ambiguity.isSought()) && anyNameHas(',')) {
            BitSet inside = JoinedRoutes.inside(routes(), this::spendOnText);
            if (!inside.isEmpty()) {
                ambiguity.note();
            }
            if (ofRedis) {
                inside.stream().forEach(this::skip);
            }
        }
    }

    boolean anyNameHas(char wanted) {
        return routes().anyNameHas(wanted, this::spendOnText);
    }

    private void spendOnText(long bytes) {
        call.spend(bytes / Integer.BYTES);
    }

    private void skip(int match) {
        routes().skip(match);
        matches.skip(match);
    }

    /// Finds each match by its route, in what the earlier changes have left.
    void followRoutes() {
        followsRoutes = nest();
    }

    /// For JSON.SET and JSON.MSET, which leave them out.
    void toReplace() {
        if (nestInPresentRules()) {
            skipInner();
        }
        skipJoined();
    }

    /// For the commands that move the elements of arrays, which change them first.
    void toMoveElements(JsonPath path) {
        if (nestInPresentRules()) {
            order = matches.deepestFirst();
        }
        if (path.isLegacy() && matches.count() > 1) {
            repliedNode = routes().lastInRedis();
        }
    }

    /// Dunlin 1.1.0 has followed the routes in all commands.
    private boolean nestInPresentRules() {
        if (!nest()) {
            return false;
        }
        ambiguity.note();
        followsRoutes = ambiguity.is(Dialect.DUNLIN_LOG);
        return !followsRoutes;
    }

    /// For JSON.MERGE and JSON.CLEAR, which follow the routes. In Redis they can fail at a route that an earlier change
    /// has affected, and at an element of an array of numbers.
    void toRewrite() {
        followRoutes();
        if (followsRoutes && ambiguity.is(Dialect.REDIS_LOG)) {
            routes().mixIndexesAndNames();
            logWhole();
        }
        JsonDocument document = call.document();
        for (int i = 0; i < matches.count() && ambiguity.isSought(); i++) {
            int node = matches.node(i);
            if (followsRoutes
                    || (node != NONE
                            && node != document.root()
                            && document.kind(node).isNumber()
                            && document.kind(matches.parent(i)) == JsonKind.ARRAY)) {
                ambiguity.note();
            }
        }
    }

    // The changes

    /// Says that the write changes other nodes than its matches.
    void logWhole() {
        logsWhole = true;
    }

    /// Makes the last checks, and prepares the log.
    ///
    /// @param from the first argument after the path
    /// @param to the end of the arguments that the result depends on
    void prepare(Args args, int from, int to) {
        if (ambiguity.exists()) {
            logged = new Logged(new PortableLog(call, args), new PortableLog.Write(1, from, to));
            logged.log.expect(logged.write, routes());
            if (logsWhole) {
                logged.log.requireWhole();
            }
            logged.log.choose(1);
        }
        call.commit();
    }

    /// Same as [#prepare]. {@return the editor}
    JsonEditor edit(Args args, int from, int to) {
        prepare(args, from, to);
        return call.value().edit();
    }

    /// {@return whether the command itself stays out of the log}
    boolean replacesCommand() {
        return logged != null;
    }

    /// {@return the node of a match after the changes so far, or [JsonDocument#NONE]}
    int target(int match) {
        return followsRoutes ? routes().node(match) : matches.node(match);
    }

    /// Changes all matches, and notes their results.
    ///
    /// @param change takes a node, and returns its result, or [JsonReplies#NIL] if it has changed nothing
    /// @return the result for a legacy path
    int changeEach(IntUnaryOperator change) {
        int replied = JsonReplies.NIL;
        for (int i = 0; i < matches.count(); i++) {
            int match = order == null ? i : order[i];
            int node = target(match);
            int result = node == NONE ? JsonReplies.NIL : change.applyAsInt(node);
            matches.result(match, result);
            if (result != JsonReplies.NIL) {
                applied(match);
            }
            if (node != NONE && (repliedNode == NONE || repliedNode == matches.node(match))) {
                replied = result;
            }
        }
        return replied;
    }

    void applied(int match) {
        if (logged != null) {
            logged.log.applied(logged.write, routes(), matches.node(match));
        }
    }

    /// Same as [#applied], after [#toRewrite].
    void rewritten(int match, boolean wasNumber) {
        int parent = matches.parent(match);
        if (logged != null
                && wasNumber
                && parent != NONE
                && call.document().kind(routes().current(parent)) == JsonKind.ARRAY) {
            // Redis 8.8.0 ends if the only number of an array is set to another type.
            boolean only = call.document().size(routes().current(parent)) == 1;
            logged.log.replaced(1, routes(), only ? parent : matches.node(match));
        } else {
            applied(match);
        }
    }

    /// Same as [#applied], for what [JsonDeletion] reports.
    void removed(int[] nodes) {
        if (logged != null) {
            logged.log.applied(logged.write, routes(), nodes);
        }
    }

    void finish() {
        if (logged != null) {
            logged.log.finish(1);
        }
    }
}
