// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;

/// Checks whether a listpack is a valid node of a stream, so that code which reads the node later does not have to. For the
/// layout see the node's `StreamListpack`.
final class StreamNodeCheck {
    private static final int DELETED_FLAG = 1;
    private static final int SAME_FIELDS_FLAG = 2;

    private final RdbDecoder decoder;

    StreamNodeCheck(RdbDecoder decoder) {
        this.decoder = decoder;
    }

    /// {@return how many entries of the node are not deleted}
    long liveEntries(Blob listpack, StreamOrderCheck order) throws RdbFormatException {
        ListpackElements elements = ListpackElements.of(listpack, decoder);
        long left = elements.count();
        if (left == 0) {
            throw decoder.corrupt("stream: an empty node");
        }
        long live = number(elements);
        long deleted = number(elements);
        long masterFields = number(elements);
        left -= 3;
        if (masterFields < 0 || masterFields > left - 1) {
            throw decoder.corrupt("stream: a node with " + masterFields + " fields");
        }
        skip(elements, masterFields);
        if (number(elements) != 0) {
            throw decoder.corrupt("stream: a master entry without end");
        }
        left -= masterFields + 1;
        long liveFound = 0;
        long deletedFound = 0;
        while (left > 0) {
            long flags = number(elements);
            long msDelta = number(elements);
            long seqDelta = number(elements);
            long fields = masterFields;
            long size;
            if ((flags & SAME_FIELDS_FLAG) != 0) {
                size = masterFields + 3;
                skip(elements, masterFields);
            } else {
                fields = number(elements);
                if (fields < 0 || fields > left / 2) {
                    throw decoder.corrupt("stream: an entry with " + fields + " fields");
                }
                size = 2 * fields + 4;
                skip(elements, 2 * fields);
            }
            if (number(elements) != size) {
                throw decoder.corrupt("stream: an entry with a wrong size");
            }
            left -= size + 1;
            order.entry(msDelta, seqDelta, fields, (flags & DELETED_FLAG) != 0);
            if ((flags & DELETED_FLAG) != 0) {
                deletedFound++;
            } else {
                liveFound++;
            }
        }
        if (liveFound != live || deletedFound != deleted || live + deleted == 0) {
            throw decoder.corrupt("stream: a node with a wrong entry count");
        }
        return live;
    }

    private long number(ListpackElements elements) throws RdbFormatException {
        if (!elements.next() || !elements.isInteger()) {
            throw decoder.corrupt("stream: a node without a number where one is expected");
        }
        return elements.integer();
    }

    private void skip(ListpackElements elements, long count) throws RdbFormatException {
        for (long i = 0; i < count; i++) {
            if (!elements.next()) {
                throw decoder.corrupt("stream: a node that ends in the middle of an entry");
            }
        }
    }
}
