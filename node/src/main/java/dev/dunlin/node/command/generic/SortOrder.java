// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.number.DoubleParser;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.offheap.Collation;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntBinaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The order in which SORT puts elements: by number or by bytes, of the elements or of their weights.
///
/// Elements with equal numbers are ordered by their bytes. An element without a weight comes first in an order by bytes, and
/// counts as 0 in an order by number. A result that is stored never depends on the locale, because replicas must store the same.
///
/// Thread: the node's loop; one object for each command.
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

    /// What sorting takes for each element: its key twice, and places in arrays.
    private static final int PLACES_BYTES = 2 * Long.BYTES + 3 * Integer.BYTES;

    private final SortRequest request;
    private final HeapRoom room;
    private final byte[][] elements;

    /// By element, for [KeyedSort].
    private final long[] keys;

    private int count;
    private boolean hasBadNumber;

    /// @param size how many elements will be added
    SortOrder(SortRequest request, long size, HeapRoom room) {
        HeapRoom.require(size * PLACES_BYTES);
        this.request = request;
        this.room = room;
        this.elements = new byte[Math.toIntExact(size)][];
        this.keys = new long[elements.length];
    }

    void add(long address, int bytes) {
        if (request.by() == null && !request.alphabetic()) {
            keys[count] = numberKey(address, bytes);
        }
        elements[count++] = room.keep(HeapRoom.copy(address, bytes));
    }

    /// Makes elements with equal weights come in the order of their bytes, instead of the order in which they were added. Requires BY.
    void breakTiesByBytes() {
        Arrays.sort(elements, Arrays::compareUnsigned);
    }

    /// {@return the elements that LIMIT selects, in the order that the request asks for}
    ///
    /// @param locale `locale-collate`
    /// @throws CommandException when a weight should be a number and is not
    List<byte[]> window(SortLookup lookup, String locale) {
        if (!request.alphabetic()) {
            weighByNumber(lookup);
            return window((a, b) -> Arrays.compareUnsigned(elements[a], elements[b]));
        }
        byte[] @Nullable [] weights = textWeights(lookup);
        if (request.stores() || locale.isEmpty()) {
            weighByBytes(weights);
            return window(byText(weights, Arrays::compareUnsigned));
        }
        try (Collation collation =
                Collation.open(locale).orElseThrow(() -> new CommandException(LOCALE_GONE))) {
            return window(byText(weights, collation::compare));
        }
    }

    private List<byte[]> window(IntBinaryOperator ties) {
        IntBinaryOperator directed = ties;
        if (request.descending()) {
            Arrays.setAll(keys, i -> ~keys[i]);
            directed = (a, b) -> ties.applyAsInt(b, a);
        }
        int[] order =
                KeyedSort.sort(
                        keys, directed, (int) request.first(count), (int) request.end(count));
        byte[][] window = new byte[order.length][];
        for (int i = 0; i < order.length; i++) {
            window[i] = elements[order[i]];
        }
        return Arrays.asList(window);
    }

    private void weighByNumber(SortLookup lookup) {
        SortPattern by = request.by();
        for (int i = 0; by != null && i < count; i++) {
            keys[i] =
                    lookup.find(by, elements[i])
                            ? numberKey(lookup.address(), lookup.bytes())
                            : key(0);
        }
        CommandException.check(!hasBadNumber, NOT_A_NUMBER);
    }

    private long numberKey(long address, int bytes) {
        double number = DoubleParser.parseShort(address, bytes);
        if (Double.isNaN(number)) {
            number = number(HeapRoom.copy(address, bytes));
            hasBadNumber |= Double.isNaN(number);
        }
        return key(number);
    }

    /// {@return a signed number in the same order} -0 equals 0.
    private static long key(double number) {
        long bits = Double.doubleToRawLongBits(number + 0.0);
        return bits ^ (bits >> 63 >>> 1);
    }

    /// {@return the weight of each element, or null}
    private byte[] @Nullable [] textWeights(SortLookup lookup) {
        SortPattern by = request.by();
        byte[] @Nullable [] weights = new byte[count][];
        for (int i = 0; i < count; i++) {
            if (by == null) {
                weights[i] = significant(elements[i]);
            } else if (lookup.find(by, elements[i])) {
                weights[i] =
                        significant(room.keep(HeapRoom.copy(lookup.address(), lookup.bytes())));
            }
        }
        return weights;
    }

    /// Redis treats the weights as C strings when the result is not stored.
    private byte[] significant(byte[] weight) {
        int bytes = request.stores() ? weight.length : lengthUpToZero(weight);
        if (bytes == weight.length) {
            return weight;
        }
        HeapRoom.require(bytes);
        return room.keep(Arrays.copyOf(weight, bytes));
    }

    /// The key of a weight is its first eight bytes after those that all weights have in common.
    private void weighByBytes(byte[] @Nullable [] weights) {
        int common = commonBytes(weights);
        for (int i = 0; i < count; i++) {
            byte[] weight = weights[i];
            long key = 0;
            for (int at = common; weight != null && at < common + Long.BYTES; at++) {
                key = key << Byte.SIZE | (at < weight.length ? weight[at] & 0xFF : 0);
            }
            keys[i] = key + Long.MIN_VALUE;
        }
    }

    private static int commonBytes(byte[] @Nullable [] weights) {
        byte[] first = null;
        int common = Integer.MAX_VALUE;
        for (byte[] weight : weights) {
            if (weight != null) {
                first = first == null ? weight : first;
                common = Math.min(common, weight.length);
                int differs = Arrays.mismatch(first, 0, common, weight, 0, common);
                common = differs < 0 ? common : differs;
            }
        }
        return first == null ? 0 : common;
    }

    private static IntBinaryOperator byText(byte[] @Nullable [] weights, Comparator<byte[]> texts) {
        return (left, right) -> {
            byte[] a = weights[left];
            byte[] b = weights[right];
            return a == null || b == null
                    ? Boolean.compare(a != null, b != null)
                    : texts.compare(a, b);
        };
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
