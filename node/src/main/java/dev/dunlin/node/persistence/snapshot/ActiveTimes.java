// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.RdbWriter;
import dev.dunlin.store.value.stream.StreamGroups;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Keeps the active times of a stream's consumers in a file that Redis 7.0 can read, whose type for streams has no room for them.
///
/// They follow the stream as an auxiliary field, which other servers skip: 8 bytes for each consumer, in the order of the file. Without the field,
/// a consumer was last active when it was last seen.
///
/// Thread: the node's loop.
final class ActiveTimes {
    static final String NAME = "dunlin-active-times";

    /// The field passes through the Java heap, so the times of further consumers are left out.
    private static final int CONSUMERS_MAX = 65_536;

    private ActiveTimes() {}

    /// Collects the times of one stream while it is written.
    static final class Writer {
        private long[] times = {};
        private int count;
        private boolean needed;

        void add(long seenMs, long activeMs) {
            if (count < CONSUMERS_MAX) {
                if (count == times.length) {
                    times = Arrays.copyOf(times, Math.max(8, 2 * count));
                }
                times[count++] = activeMs;
                needed |= activeMs != seenMs;
            }
        }

        /// Writes the field, if the stream needs it.
        void write(RdbEncoder values, ByteBuf out) {
            if (needed) {
                ByteBuffer field = ByteBuffer.allocate(count * Long.BYTES);
                field.asLongBuffer().put(times, 0, count);
                RdbWriter.aux(values, out, NAME, field.array());
            }
        }
    }

    /// Collects the consumers of the stream that is being loaded.
    static final class Reader {
        private final List<Integer> consumers = new ArrayList<>();

        void beginStream() {
            consumers.clear();
        }

        void add(int consumer) {
            if (consumers.size() < CONSUMERS_MAX) {
                consumers.add(consumer);
            }
        }

        /// Applies the field to the stream that it follows.
        ///
        /// @param field one char for each byte
        void read(String field, StreamGroups groups) {
            ByteBuffer times = ByteBuffer.wrap(field.getBytes(ISO_8859_1));
            if (times.remaining() == consumers.size() * Long.BYTES) {
                consumers.forEach(consumer -> groups.activeMs(consumer, times.getLong()));
            }
        }
    }
}
