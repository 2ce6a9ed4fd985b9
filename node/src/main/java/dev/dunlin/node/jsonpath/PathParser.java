// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

import dev.dunlin.node.jsonpath.Condition.Operator;
import dev.dunlin.node.jsonpath.Operand.Query;
import dev.dunlin.node.jsonpath.Operand.Value;
import dev.dunlin.store.value.json.JsonException;
import dev.dunlin.store.value.json.JsonKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The grammar of RFC 9535, together with the forms that Redis adds.
///
/// Thread: one object for each path.
final class PathParser {
    /// Of filters, parentheses and functions. The parser and the evaluator recurse that deep.
    static final int NESTING_MAX = 64;

    /// A longer token comes before its prefix.
    private static final List<Map.Entry<String, Operator>> OPERATORS =
            List.of(
                    Map.entry("==", Operator.EQUAL),
                    Map.entry("!=", Operator.NOT_EQUAL),
                    Map.entry("<=", Operator.LESS_OR_EQUAL),
                    Map.entry(">=", Operator.GREATER_OR_EQUAL),
                    Map.entry("<", Operator.LESS),
                    Map.entry(">", Operator.GREATER),
                    Map.entry("=~", Operator.REGEX));

    private final PathScanner in;
    private int nesting;

    private PathParser(PathScanner in) {
        this.in = in;
    }

    /// @throws JsonException if it is no path
    static JsonPath parse(String text) {
        if (text.equals(".")) {
            return JsonPath.ROOT;
        }
        boolean rooted =
                text.startsWith("$")
                        && (text.length() == 1 || ".[ \t\n\r".indexOf(text.charAt(1)) >= 0);
        var scanner = new PathScanner(text, true);
        scanner.beyondRedis(text.startsWith("$ "));
        Query query = new PathParser(scanner).path(rooted);
        if (scanner.isBeyondRedis()) {
            // The RFC reads strings differently, also those before the syntax that Redis refuses.
            query = new PathParser(new PathScanner(text, false)).path(rooted);
        }
        return new JsonPath(query, !rooted, !scanner.isBeyondRedis());
    }

    private Query path(boolean rooted) {
        List<Step> steps = new ArrayList<>();
        if (rooted) {
            in.expect("$");
        } else if (in.peek() != '.') {
            steps.add(afterDot());
        }
        segments(steps);
        if (in.peek() != PathScanner.END) {
            throw in.expected("'.', '[' or the end");
        }
        return new Query(true, steps);
    }

    private void segments(List<Step> steps) {
        while (true) {
            if (in.take("..")) {
                Step selector = afterDot();
                steps.add(new Step.Descendants(selector instanceof Step.Filter));
                steps.add(selector);
            } else if (in.take(".") || in.peek() == '[') {
                steps.add(afterDot());
            } else {
                return;
            }
        }
    }

    private Step afterDot() {
        if (in.take("[")) {
            return brackets();
        }
        return in.take("*") ? new Step.Wildcard() : new Step.Name(in.name());
    }

    private Step brackets() {
        List<Step> selectors = new ArrayList<>();
        do {
            selectors.add(selector());
        } while (in.take(","));
        in.expect("]");
        if (selectors.size() == 1) {
            return selectors.getFirst();
        }
        in.beyondRedis(
                !selectors.stream().allMatch(Step.Name.class::isInstance)
                        && !selectors.stream().allMatch(Step.Index.class::isInstance));
        return new Step.Union(selectors);
    }

    private Step selector() {
        if (in.hasString()) {
            return new Step.Name(in.string());
        }
        if (in.take("*")) {
            return new Step.Wildcard();
        }
        if (in.take("?")) {
            return new Step.Filter(or());
        }
        Long start = in.index();
        if (in.take(":")) {
            Long end = in.index();
            Long stride = in.take(":") ? in.index() : null;
            in.beyondRedis(stride != null && stride <= 0);
            return new Step.Slice(start, end, stride == null ? 1 : stride);
        }
        if (start == null) {
            throw in.expected("a name in quotes, an index, a slice, '*' or '?'");
        }
        return new Step.Index(start);
    }

    private Condition or() {
        nest();
        List<Condition> parts = new ArrayList<>();
        do {
            parts.add(and());
        } while (in.take("||"));
        nesting--;
        return parts.size() == 1 ? parts.getFirst() : new Condition.Or(parts);
    }

    private Condition and() {
        List<Condition> parts = new ArrayList<>();
        do {
            boolean negated = in.take("!");
            in.beyondRedis(negated);
            parts.add(negated ? new Condition.Not(test(false)) : test(true));
        } while (in.take("&&"));
        return parts.size() == 1 ? parts.getFirst() : new Condition.And(parts);
    }

    private Condition test(boolean mayCompare) {
        if (in.take("(")) {
            Condition inner = or();
            in.expect(")");
            return inner;
        }
        if (call("match(")) {
            return regexCall(Operator.MATCH);
        }
        if (call("search(")) {
            return regexCall(Operator.SEARCH);
        }
        Operand left = operand();
        for (Map.Entry<String, Operator> operator : OPERATORS) {
            if (mayCompare && in.take(operator.getKey())) {
                return new Condition.Comparison(left, operator.getValue(), operand());
            }
        }
        if (!(left instanceof Query || left instanceof Value)) {
            throw in.expected("a comparison with the result of the function");
        }
        return new Condition.Exists(left);
    }

    private Condition regexCall(Operator function) {
        Operand text = singleOperand();
        in.expect(",");
        return endCall(new Condition.Comparison(text, function, singleOperand()));
    }

    private Operand operand() {
        if (call("length(")) {
            return endCall(new Operand.Length(singleOperand()));
        }
        if (call("count(")) {
            return endCall(new Operand.Count(query()));
        }
        if (call("value(")) {
            return endCall(new Operand.OnlyValue(query()));
        }
        return in.peek() == '@' || in.peek() == '$' ? query() : literal();
    }

    private Operand singleOperand() {
        Operand operand = operand();
        if (operand instanceof Query query && !query.singular()) {
            throw in.expected("an argument with only single names and indexes");
        }
        return operand;
    }

    private Query query() {
        boolean absolute = in.take("$");
        if (!absolute) {
            in.expect("@");
        }
        List<Step> steps = new ArrayList<>();
        // Redis reads `@a` as `@.a`.
        if (in.hasName() || in.peek() == '*') {
            steps.add(afterDot());
        }
        segments(steps);
        return new Query(absolute, steps);
    }

    private Value literal() {
        if (in.hasString()) {
            return Value.string(in.string());
        }
        if (in.hasNumber()) {
            return in.number();
        }
        if (in.take("true")) {
            return Value.scalar(JsonKind.BOOLEAN, 1);
        }
        if (in.take("false")) {
            return Value.scalar(JsonKind.BOOLEAN, 0);
        }
        if (in.take("null")) {
            return Value.scalar(JsonKind.NULL, 0);
        }
        throw in.expected("'@', '$', a literal or a function");
    }

    private boolean call(String opening) {
        boolean found = in.take(opening);
        if (found) {
            in.beyondRedis(true);
            nest();
        }
        return found;
    }

    private <T> T endCall(T call) {
        in.expect(")");
        nesting--;
        return call;
    }

    private void nest() {
        if (++nesting > NESTING_MAX) {
            throw new JsonException(
                    "ERR the JSON path is nested more than " + NESTING_MAX + " levels deep");
        }
    }
}
