// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

import static dev.dunlin.store.value.json.JsonDocument.NONE;

import dev.dunlin.node.jsonpath.Operand.Query;
import dev.dunlin.node.jsonpath.Operand.Value;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonKind;
import dev.dunlin.store.value.json.JsonMatches;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the nodes of a path. Each step is applied to all nodes before the next one, so a longer path needs no
/// deeper recursion.
///
/// Thread: the node's loop.
final class PathEvaluator {
    /// What a match takes at most while its list grows, and while a command sorts it.
    private static final long MATCH_HEAP_BYTES = 80;

    private final WorkBudget budget;
    private final Ambiguity ambiguity;
    private final LongConsumer heapRoom;
    private final NodeStack stack;
    private final Comparisons comparisons;
    private JsonDocument document = new JsonDocument();
    private boolean redisRules;
    private boolean notesPassed;

    /// Gets the containers that the path passes. Null for a read, and within a filter.
    private @Nullable JsonMatches passed;

    /// Where the innermost query of a filter has begun, or the root.
    private int queryStart;

    PathEvaluator(WorkBudget budget, Ambiguity ambiguity) {
        this.budget = budget;
        this.ambiguity = ambiguity;
        this.heapRoom = budget::requireHeap;
        this.stack = new NodeStack(budget);
        this.comparisons = new Comparisons(budget, ambiguity);
    }

    void notePassed(boolean on) {
        notesPassed = on;
    }

    /// Replaces the matches with those of the first `count` steps.
    void select(JsonPath path, int count, JsonDocument in, JsonMatches into) {
        document = in;
        redisRules = path.hasRedisRules();
        into.clear();
        passed = notesPassed ? into : null;
        queryStart = in.root();
        if (path.isStatic()) {
            int parent = NONE;
            int node = in.root();
            for (int i = 0; i < count && node != NONE; i++) {
                pass(node, parent);
                parent = node;
                node = child(path.steps().get(i), node);
            }
            if (node != NONE) {
                into.add(node, parent, count);
            }
            return;
        }
        comparisons.open(in, redisRules);
        try {
            pushAll(path.steps(), count, in.root());
            budget.requireHeap(MATCH_HEAP_BYTES * stack.count());
            for (int i = 0; i < stack.count(); i++) {
                into.add(stack.node(i), stack.parent(i), stack.depth(i));
            }
        } finally {
            stack.clear();
        }
    }

    private void pass(int container, int parent) {
        if (passed != null) {
            passed.pass(container, parent, heapRoom);
        }
    }

    /// {@return the node to which single steps lead, or [JsonDocument#NONE]}
    private int follow(List<Step> steps, int start) {
        int node = start;
        for (int i = 0; i < steps.size() && node != NONE; i++) {
            node = child(steps.get(i), node);
        }
        return node;
    }

    private int child(Step single, int node) {
        if (single instanceof Step.Name(byte[] name)) {
            budget.spendOnText(name.length);
            return document.kind(node) == JsonKind.OBJECT ? document.member(node, name) : NONE;
        }
        budget.spend(1);
        int size = arraySize(node);
        long index = ((Step.Index) single).index();
        if (index < 0) {
            // In Redis, an index before the start means the first element.
            index = redisRules ? Math.max(0, size + index) : size + index;
        }
        return index >= 0 && index < size ? document.child(node, (int) index) : NONE;
    }

    private int arraySize(int node) {
        return document.kind(node) == JsonKind.ARRAY ? document.size(node) : 0;
    }

    /// Pushes the nodes that the first `count` steps select.
    private void pushAll(List<Step> steps, int count, int start) {
        int bottom = stack.count();
        stack.push(start, NONE, 0);
        for (int i = 0; i < count && stack.count() > bottom; i++) {
            int top = stack.count();
            for (int at = bottom; at < top; at++) {
                int before = stack.count();
                push(steps.get(i), stack.node(at), stack.parent(at), stack.depth(at));
                if (stack.count() > before) {
                    pass(stack.node(at), stack.parent(at));
                }
            }
            stack.remove(bottom, top);
        }
    }

    private void push(Step step, int node, int parent, int depth) {
        budget.spend(1);
        switch (step) {
            case Step.Single _ -> {
                int child = child(step, node);
                if (child != NONE) {
                    stack.push(child, node, depth + 1);
                }
            }
            case Step.Wildcard _ -> pushChildren(null, node, depth);
            case Step.Slice slice -> pushSlice(slice, node, depth);
            case Step.Filter(Condition condition) -> {
                pushChildren(condition, node, depth);
                if (testsScalars()
                        && !document.kind(node).isContainer()
                        && holds(condition, node)) {
                    ambiguity.note();
                    if (ambiguity.is(Dialect.DUNLIN_LOG)) {
                        stack.push(node, parent, depth);
                    }
                }
            }
            case Step.Union(List<Step> selectors) ->
                    selectors.forEach(selector -> push(selector, node, parent, depth));
            case Step.Descendants(boolean beforeFilter) ->
                    pushTree(beforeFilter && testsScalars(), node, parent, depth);
        }
    }

    /// In Dunlin 1.1.0, a filter on a scalar tests that scalar.
    private boolean testsScalars() {
        return redisRules && (ambiguity.is(Dialect.DUNLIN_LOG) || ambiguity.isSought());
    }

    private void pushChildren(@Nullable Condition condition, int node, int depth) {
        int size = document.size(node);
        for (int i = 0; i < size; i++) {
            int child = document.child(node, i);
            if (condition == null || holds(condition, child)) {
                stack.push(child, node, depth + 1);
            }
        }
    }

    private void pushTree(boolean withScalars, int node, int parent, int depth) {
        if (withScalars || document.kind(node).isContainer()) {
            stack.push(node, parent, depth);
            int size = document.size(node);
            budget.spend(size);
            if (size > 0) {
                pass(node, parent);
            }
            for (int i = 0; i < size; i++) {
                pushTree(withScalars, document.child(node, i), node, depth + 1);
            }
        }
    }

    /// RFC 9535, 2.3.4.2.2.
    private void pushSlice(Step.Slice slice, int node, int depth) {
        int size = arraySize(node);
        long stride = slice.stride();
        int lowest = stride > 0 ? 0 : -1;
        long start = bound(slice.start(), stride > 0 ? 0 : size - 1, lowest, size);
        long end = bound(slice.end(), stride > 0 ? size : -1, lowest, size);
        for (long i = start; (end - i) * Long.signum(stride) > 0; i += stride) {
            stack.push(document.child(node, (int) i), node, depth + 1);
        }
    }

    private static int bound(@Nullable Long given, int otherwise, int lowest, int size) {
        return given == null
                ? otherwise
                : Math.clamp(given < 0 ? size + given : given, lowest, lowest + size);
    }

    private boolean holds(Condition condition, int node) {
        budget.spend(1);
        return switch (condition) {
            case Condition.Comparison(Operand left, Condition.Operator operator, Operand right) ->
                    operator == Condition.Operator.NOT_EQUAL
                            ? differ(left, right, node)
                            : anyPair(left, operator, right, node);
            case Condition.Exists(Operand operand) ->
                    any(operand, node, value -> value.kind() != null);
            case Condition.Or(List<Condition> parts) -> anyIs(true, parts, node);
            case Condition.And(List<Condition> parts) -> !anyIs(false, parts, node);
            case Condition.Not(Condition part) -> !holds(part, node);
        };
    }

    private boolean anyPair(Operand left, Condition.Operator operator, Operand right, int node) {
        if (!hasSeveral(left) && !hasSeveral(right)) {
            return comparisons.holds(value(left, node), operator, value(right, node));
        }
        return any(
                left,
                node,
                one -> any(right, node, other -> comparisons.holds(one, operator, other)));
    }

    /// `!=` holds if no pair is equal. In Dunlin 1.1.0 it holds if any pair is unequal.
    private boolean differ(Operand left, Operand right, int node) {
        if (!anyPair(left, Condition.Operator.EQUAL, right, node)) {
            return true;
        }
        boolean earlier = ambiguity.is(Dialect.DUNLIN_LOG);
        if ((earlier || ambiguity.isSought())
                && (hasSeveral(left) || hasSeveral(right))
                && anyPair(left, Condition.Operator.NOT_EQUAL, right, node)) {
            ambiguity.note();
            return earlier;
        }
        return false;
    }

    private static boolean hasSeveral(Operand operand) {
        return operand instanceof Query query && !query.singular();
    }

    private boolean anyIs(boolean wanted, List<Condition> parts, int node) {
        for (Condition part : parts) {
            if (holds(part, node) == wanted) {
                return true;
            }
        }
        return false;
    }

    /// {@return whether one of the operand's values passes} Without any, [Value#ABSENT] is tested.
    private boolean any(Operand operand, int node, Predicate<Value> test) {
        if (!(operand instanceof Query query) || query.singular()) {
            return test.test(value(operand, node));
        }
        int bottom = pushQuery(query, node);
        boolean found = stack.count() == bottom && test.test(Value.ABSENT);
        for (int i = bottom; i < stack.count() && !found; i++) {
            found = test.test(Value.of(document, stack.node(i)));
        }
        stack.truncate(bottom);
        return found;
    }

    /// A query must be singular.
    private Value value(Operand operand, int node) {
        budget.spend(1);
        return switch (operand) {
            case Value literal -> literal;
            case Query query -> Value.of(document, follow(query.steps(), start(query, node)));
            case Operand.Length(Operand argument) -> comparisons.length(value(argument, node));
            case Operand.Count(Query query) -> {
                int bottom = pushQuery(query, node);
                int count = stack.count() - bottom;
                stack.truncate(bottom);
                yield Value.scalar(JsonKind.INTEGER, count);
            }
            case Operand.OnlyValue(Query query) -> {
                int bottom = pushQuery(query, node);
                int only = stack.count() == bottom + 1 ? stack.node(bottom) : NONE;
                stack.truncate(bottom);
                yield Value.of(document, only);
            }
        };
    }

    /// {@return where on the stack its nodes begin}
    private int pushQuery(Query query, int node) {
        int bottom = stack.count();
        JsonMatches outerPassed = passed;
        int outerStart = queryStart;
        passed = null;
        queryStart = start(query, node);
        pushAll(query.steps(), query.steps().size(), queryStart);
        passed = outerPassed;
        queryStart = outerStart;
        return bottom;
    }

    private int start(Query query, int node) {
        if (!query.absolute()) {
            return node;
        }
        if (redisRules && queryStart != document.root()) {
            // In Redis, `$` in a nested filter is the node that the outer filter tests.
            ambiguity.note();
            return ambiguity.is(Dialect.REDIS_LOG) ? queryStart : document.root();
        }
        return document.root();
    }
}
