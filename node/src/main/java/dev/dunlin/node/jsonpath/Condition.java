// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

import java.util.List;

/// The expression of a filter, or a part of it that is true or false.
sealed interface Condition {
    record Or(List<Condition> parts) implements Condition {}

    record And(List<Condition> parts) implements Condition {}

    record Not(Condition part) implements Condition {}

    record Exists(Operand operand) implements Condition {}

    record Comparison(Operand left, Operator operator, Operand right) implements Condition {}

    enum Operator {
        EQUAL,
        NOT_EQUAL,
        LESS,
        LESS_OR_EQUAL,
        GREATER,
        GREATER_OR_EQUAL,
        /// Redis's `=~`.
        REGEX,
        /// The function `match`.
        MATCH,
        /// The function `search`.
        SEARCH
    }
}
