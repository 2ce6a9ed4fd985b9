// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.tracking;

import java.util.ArrayList;
import java.util.List;

/// The clients that have read one key. All clients may read the same key, so they are kept in the order of their numbers, for a binary
/// search. A hash set would take several times the memory.
///
/// Thread: owned by the node's loop.
final class KeyReaders<R extends KeyReaders.Reader> {
    interface Reader {
        long number();

        boolean hasStopped();
    }

    private final List<R> readers = new ArrayList<>(1);

    /// The size at which those that have stopped are removed next.
    private int sweepSize;

    List<R> all() {
        return readers;
    }

    /// Adds a reader, unless it is there. That may remove readers that have stopped.
    void add(R reader) {
        int at = search(reader.number());
        if (at >= 0) {
            return;
        }
        readers.add(~at, reader);
        if (readers.size() >= sweepSize) {
            readers.removeIf(Reader::hasStopped);
            sweepSize = readers.size() + readers.size() / 4;
        }
    }

    /// {@return the position of the reader with this number, or else the complement of the position where it belongs}
    private int search(long number) {
        int low = 0;
        int high = readers.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            long found = readers.get(middle).number();
            if (found == number) {
                return middle;
            }
            low = found < number ? middle + 1 : low;
            high = found < number ? high : middle;
        }
        return ~low;
    }
}
