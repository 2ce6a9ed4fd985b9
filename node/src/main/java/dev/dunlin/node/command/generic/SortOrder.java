// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.offheap.Collation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The order in which SORT puts elements: by number or by bytes, of the elements or of their weights.
///
/// Elements with equal numbers are ordered by their bytes. An element without a weight comes first in an order by bytes, and
/// counts as 0 in an order by number. A result that is stored never depends on the locale, because replicas must store the same.
final class SortOrder {
    private static final RespError NOT_A_NUMBER =
            RespError.of("ERR One or more scores can't be converted into double");
    private static final RespError LOCALE_GONE =
            RespError.of("ERR the locale of locale-collate is no longer installed");

    /// Text that C's `strtod` accepts as a number up to its last character.
    private static final Pattern NUMBER =
            Pattern.compile(
                    "[ \\t\\n\\x0B\\f\\r]*([-+]?)(?:(inf(?:inity)?)"
                            + "|((?:\\d+\\.?\\d*|\\.\\d+)(?:e[-+]?\\d+)?)"
                            + "|(0x(?:[0-9a-f]+\\.?[0-9a-f]*|\\.[0-9a-f]+))(p[-+]?\\d+)?)",
                    Pattern.CASE_INSENSITIVE);

    private static final Pattern NONZERO = Pattern.compile("[1-9a-fA-F]");

    /// @param weight null when there is none
    private record Weighed(byte[] element, byte @Nullable [] weight, double score) {}

    private SortOrder() {}

    /// {@return the elements in the order that the request asks for}
    ///
    /// @param locale `locale-collate`
    /// @throws CommandException when a weight should be a number and is not
    static List<byte[]> sort(
            List<byte[]> elements,
            SortRequest request,
            SortLookup lookup,
            String locale,
            HeapRoom room) {
        List<Weighed> weighed = new ArrayList<>(elements.size());
        SortPattern by = request.by();
        boolean numbers = true;
        for (byte[] element : elements) {
            byte @Nullable [] weight = by == null ? element : lookup.get(by, element);
            if (by != null && weight != null) {
                room.keep(weight);
            }
            double score = 0;
            if (!request.alphabetic() && weight != null) {
                score = number(weight);
                numbers &= !Double.isNaN(score);
            }
            weighed.add(new Weighed(element, weight, score));
        }
        if (!numbers) {
            throw new CommandException(NOT_A_NUMBER);
        }
        if (!request.alphabetic()) {
            return inOrder(weighed, request, SortOrder::compareNumbers);
        }
        if (request.stores()) {
            return inOrder(weighed, request, byText(SortOrder::compare));
        }
        if (locale.isEmpty()) {
            return inOrder(weighed, request, byText(SortOrder::compareUpToZero));
        }
        try (Collation collation =
                Collation.open(locale).orElseThrow(() -> new CommandException(LOCALE_GONE))) {
            return inOrder(weighed, request, byText(collation::compare));
        }
    }

    private static List<byte[]> inOrder(
            List<Weighed> weighed, SortRequest request, Comparator<Weighed> order) {
        weighed.sort(request.descending() ? order.reversed() : order);
        List<byte[]> sorted = new ArrayList<>(weighed.size());
        weighed.forEach(each -> sorted.add(each.element));
        return sorted;
    }

    static int compare(byte[] left, byte[] right) {
        return Arrays.compareUnsigned(left, right);
    }

    private static int compareNumbers(Weighed left, Weighed right) {
        // Not Double.compare, for which -0 is less than 0.
        if (left.score != right.score) {
            return left.score < right.score ? -1 : 1;
        }
        return compare(left.element, right.element);
    }

    private static Comparator<Weighed> byText(Comparator<byte[]> texts) {
        return (left, right) -> {
            byte @Nullable [] a = left.weight;
            byte @Nullable [] b = right.weight;
            if (a == null || b == null) {
                return Boolean.compare(a != null, b != null);
            }
            return texts.compare(a, b);
        };
    }

    /// Redis treats the weights as C strings when the result is not stored.
    private static int compareUpToZero(byte[] a, byte[] b) {
        return Arrays.compareUnsigned(a, 0, lengthUpToZero(a), b, 0, lengthUpToZero(b));
    }

    private static int lengthUpToZero(byte[] bytes) {
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == 0) {
                return i;
            }
        }
        return bytes.length;
    }

    /// {@return the number in these bytes, up to a zero byte, or NaN}
    private static double number(byte[] bytes) {
        int length = lengthUpToZero(bytes);
        if (length == 0) {
            return 0;
        }
        var match = NUMBER.matcher(new String(bytes, 0, length, ISO_8859_1));
        if (!match.matches()) {
            return Double.NaN;
        }
        boolean negative = match.group(1).equals("-");
        if (match.group(2) != null) {
            return negative ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        }
        String mantissa = match.group(3) != null ? match.group(3) : match.group(4).substring(2);
        String digits = match.group(3) != null ? mantissa.split("[eE]", 2)[0] : mantissa;
        double value =
                match.group(3) != null
                        ? Double.parseDouble(mantissa)
                        : Double.parseDouble(
                                match.group(4) + (match.group(5) == null ? "p0" : match.group(5)));
        // The number overflows, or underflows although it is not 0. C reports this as an error, and
        // Redis then rejects the number.
        boolean outOfRange =
                Double.isInfinite(value)
                        || (value < Double.MIN_NORMAL && NONZERO.matcher(digits).find());
        return outOfRange ? Double.NaN : negative ? -value : value;
    }
}
