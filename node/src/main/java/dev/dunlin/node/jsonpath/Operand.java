// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a filter compares, or passes to a function.
sealed interface Operand {
    /// @param absolute whether it begins at the root, and not at the node that the filter tests
    /// @param singular whether all steps are [Step.Single]
    record Query(boolean absolute, List<Step> steps, boolean singular) implements Operand {
        Query(boolean absolute, List<Step> steps) {
            this(
                    absolute,
                    List.copyOf(steps),
                    steps.stream().allMatch(Step.Single.class::isInstance));
        }
    }

    record Length(Operand argument) implements Operand {}

    record Count(Query argument) implements Operand {}

    /// The function `value`.
    record OnlyValue(Query argument) implements Operand {}

    /// A literal, or a value that another operand has given.
    ///
    /// @param kind null if the value is absent
    /// @param bits an integer, the bits of a double, or 1 for true
    /// @param node a string or container of the document; otherwise [JsonDocument#NONE]
    /// @param utf8 a literal string
    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    record Value(@Nullable JsonKind kind, long bits, int node, byte @Nullable [] utf8)
            implements Operand {
        static final Value ABSENT = new Value(null, 0, JsonDocument.NONE, null);

        static Value scalar(JsonKind kind, long bits) {
            return new Value(kind, bits, JsonDocument.NONE, null);
        }

        static Value decimal(double number) {
            return scalar(JsonKind.DOUBLE, Double.doubleToRawLongBits(number));
        }

        static Value string(byte[] utf8) {
            return new Value(JsonKind.STRING, 0, JsonDocument.NONE, utf8);
        }

        static Value of(JsonDocument document, int node) {
            if (node == JsonDocument.NONE) {
                return ABSENT;
            }
            JsonKind kind = document.kind(node);
            return switch (kind) {
                case NULL -> scalar(kind, 0);
                case BOOLEAN -> scalar(kind, document.booleanValue(node) ? 1 : 0);
                case INTEGER, UNSIGNED -> scalar(kind, document.longValue(node));
                case DOUBLE -> decimal(document.doubleValue(node));
                case STRING, ARRAY, OBJECT -> new Value(kind, 0, node, null);
            };
        }

        /// {@return the double that is nearest to a number of any kind}
        double number() {
            if (kind == JsonKind.UNSIGNED) {
                return 2 * (double) ((bits >>> 1) | (bits & 1));
            }
            return kind == JsonKind.DOUBLE ? Double.longBitsToDouble(bits) : (double) bits;
        }
    }
}
