// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.jsonpath.Condition.Operator;
import dev.dunlin.node.jsonpath.Operand.Value;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonKind;
import java.util.Arrays;

/// Compares and measures the values in a filter (RFC 9535, 2.3.5.2.2).
///
/// Redis's rules differ: absent values are unequal, false is less than true, and `<=` and `>=` never hold for
/// containers. A literal before `=~` never matches.
///
/// Thread: the node's loop.
final class Comparisons {
    private enum Order {
        LESS,
        EQUAL,
        GREATER,
        UNRELATED;

        static Order of(int difference) {
            return difference == 0 ? EQUAL : difference < 0 ? LESS : GREATER;
        }

        static Order equalIf(boolean equal) {
            return equal ? EQUAL : UNRELATED;
        }
    }

    private final WorkBudget budget;
    private final Regexes regexes;
    private JsonDocument document = new JsonDocument();
    private boolean redisRules;

    Comparisons(WorkBudget budget, Ambiguity ambiguity) {
        this.budget = budget;
        this.regexes = new Regexes(budget, ambiguity);
    }

    void open(JsonDocument in, boolean withRedisRules) {
        document = in;
        redisRules = withRedisRules;
    }

    boolean holds(Value left, Operator operator, Value right) {
        return switch (operator) {
            case EQUAL -> order(left, right) == Order.EQUAL;
            case NOT_EQUAL -> order(left, right) != Order.EQUAL;
            case LESS -> order(left, right) == Order.LESS;
            case GREATER -> order(left, right) == Order.GREATER;
            case LESS_OR_EQUAL -> isAtMost(left, right);
            case GREATER_OR_EQUAL -> isAtMost(right, left);
            case REGEX, MATCH, SEARCH ->
                    left.kind() == JsonKind.STRING
                            && right.kind() == JsonKind.STRING
                            && !(redisRules && left.utf8() != null)
                            && regexes.test(operator, utf8(right), utf8(left));
        };
    }

    /// {@return the number of code points, elements or members; absent for any other kind}
    Value length(Value value) {
        if (value.kind() == JsonKind.STRING) {
            long codePoints = 0;
            for (byte each : utf8(value)) {
                codePoints += (each & 0xc0) == 0x80 ? 0 : 1;
            }
            return Value.scalar(JsonKind.INTEGER, codePoints);
        }
        return isContainer(value)
                ? Value.scalar(JsonKind.INTEGER, document.size(value.node()))
                : Value.ABSENT;
    }

    private boolean isAtMost(Value value, Value limit) {
        Order order = redisRules && isContainer(value) ? Order.UNRELATED : order(value, limit);
        return order == Order.LESS || order == Order.EQUAL;
    }

    private static boolean isContainer(Value value) {
        return value.kind() == JsonKind.ARRAY || value.kind() == JsonKind.OBJECT;
    }

    private Order order(Value left, Value right) {
        budget.spend(1);
        JsonKind kind = left.kind();
        JsonKind other = right.kind();
        if (kind == null || other == null) {
            return Order.equalIf(kind == other && !redisRules);
        }
        if (kind != other && !(kind.isNumber() && other.isNumber())) {
            return Order.UNRELATED;
        }
        return switch (kind) {
            case NULL, BOOLEAN ->
                    redisRules
                            ? Order.of(Long.compare(left.bits(), right.bits()))
                            : Order.equalIf(left.bits() == right.bits());
            case INTEGER, UNSIGNED, DOUBLE -> Order.of(compareNumbers(left, right));
            case STRING -> Order.of(Arrays.compareUnsigned(utf8(left), utf8(right)));
            case ARRAY, OBJECT -> Order.equalIf(haveEqualChildren(left.node(), right.node()));
        };
    }

    private static int compareNumbers(Value left, Value right) {
        if (left.kind() == JsonKind.DOUBLE || right.kind() == JsonKind.DOUBLE) {
            // Adding 0.0 turns -0.0 into 0.0.
            return Double.compare(left.number() + 0.0, right.number() + 0.0);
        }
        if (left.kind() != right.kind()) {
            return left.kind() == JsonKind.UNSIGNED ? 1 : -1;
        }
        return Long.compare(left.bits(), right.bits());
    }

    private boolean haveEqualChildren(int left, int right) {
        int size = document.size(left);
        boolean equal = size == document.size(right);
        for (int i = 0; i < size && equal; i++) {
            Value one = Value.of(document, document.child(left, i));
            Value other = Value.of(document, counterpart(left, i, right));
            equal = order(one, other) == Order.EQUAL;
        }
        return equal;
    }

    private int counterpart(int container, int position, int other) {
        if (document.kind(container) == JsonKind.ARRAY) {
            return document.child(other, position);
        }
        int name = document.name(container, position);
        budget.spendOnText(document.stringBytes(name));
        return document.member(other, document.stringAddress(name), document.stringBytes(name));
    }

    private byte[] utf8(Value string) {
        byte[] text = string.utf8();
        if (text == null) {
            int bytes = document.stringBytes(string.node());
            budget.requireHeap(bytes);
            text = new byte[bytes];
            Memory.copyOut(document.stringAddress(string.node()), text, 0, bytes);
        }
        budget.spendOnText(text.length);
        return text;
    }
}
