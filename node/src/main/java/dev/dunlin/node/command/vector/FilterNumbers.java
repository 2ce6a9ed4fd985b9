// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.vector;

import dev.dunlin.formats.number.DoubleParser;
import org.jspecify.annotations.Nullable;

/// Reads numbers in filter expressions and attributes.
final class FilterNumbers {
    /// Longer texts are no numbers.
    private static final int CHARS_MAX = 255;

    private FilterNumbers() {}

    /// {@return the number that these digits, signs, points and letters `e` are, or null}
    static FilterTerm.@Nullable Numeric ofDigits(String digits) {
        if (digits.length() > CHARS_MAX) {
            return null;
        }
        try {
            return new FilterTerm.Numeric(Double.parseDouble(digits));
        } catch (NumberFormatException notANumber) {
            return null;
        }
    }

    /// {@return the number in a text, or 0}
    static double ofText(String text) {
        double value = text.length() > CHARS_MAX ? 0 : DoubleParser.parseBound(text);
        return Double.isNaN(value) ? 0 : value;
    }
}
