// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;
import java.util.ArrayList;
import java.util.List;

/// Reads the entries of a stream's node that comes from a file. For the layout see the node's `StreamListpack`.
public final class StreamEntries {
    private static final int DELETED_FLAG = 1;
    private static final int SAME_FIELDS_FLAG = 2;

    /// Receives the entries.
    @FunctionalInterface
    public interface Visitor<E extends Exception> {
        /// @param words field, value, field, value...
        void entry(long ms, long seq, List<Blob> words) throws E;
    }

    private StreamEntries() {}

    /// Passes all entries of a node that are not deleted to the visitor, in order. The node must have passed [StreamNodeCheck].
    public static <E extends Exception> void each(StreamPart.Node node, Visitor<E> visitor)
            throws RdbFormatException, E {
        Blob listpack = node.listpack();
        var decoder = new RdbDecoder(new RdbInput(new byte[0], 0, 0), RdbLimits.DEFAULT);
        ListpackElements elements = ListpackElements.of(listpack, decoder);
        long left = elements.count();
        number(elements);
        number(elements);
        long masterFields = number(elements);
        List<Blob> master = new ArrayList<>();
        for (long i = 0; i < masterFields; i++) {
            elements.next();
            master.add(elements.element());
        }
        number(elements);
        left -= masterFields + 4;
        while (left > 0) {
            long flags = number(elements);
            long ms = node.ms() + number(elements);
            long seq = node.seq() + number(elements);
            List<Blob> words = new ArrayList<>();
            if ((flags & SAME_FIELDS_FLAG) != 0) {
                for (Blob field : master) {
                    elements.next();
                    words.add(field);
                    words.add(elements.element());
                }
                left -= masterFields + 4;
            } else {
                long fields = number(elements);
                for (long i = 0; i < 2 * fields; i++) {
                    elements.next();
                    words.add(elements.element());
                }
                left -= 2 * fields + 5;
            }
            number(elements);
            if ((flags & DELETED_FLAG) == 0
                    && StreamOrderCheck.isPossible(ms, seq, words.size() / 2)) {
                visitor.entry(ms, seq, words);
            }
        }
    }

    private static long number(ListpackElements elements) {
        elements.next();
        return elements.integer();
    }
}
