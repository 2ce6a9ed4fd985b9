// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// Remembers which scripts and transactions have had long replies. They then wait for that much room like other long replies, so they
/// neither outgrow the reserve nor take it from short scripts.
///
/// Thread: owned by the node's loop.
final class ReplySizes {
    private static final int SHAPES_MAX = 64;

    /// A script that has returned much once should not count as long for ever.
    private static final long AGE_MS_MAX = 60_000;

    private record Size(long bytes, long atMs) {}

    /// The oldest comes first.
    private final SequencedMap<Long, Size> byShape = new LinkedHashMap<>();

    /// @param shape the same number for each call of a script, or for transactions of the same commands
    void note(long shape, long bytes, long nowMs) {
        // Replies of about the remembered size keep it from ageing.
        long knownBytes = expectedBytes(shape);
        if (bytes >= knownBytes / 2) {
            byShape.putLast(shape, new Size(Math.max(bytes, knownBytes), nowMs));
        }
        if (byShape.size() > SHAPES_MAX) {
            byShape.pollFirstEntry();
        }
    }

    /// {@return 0 if no reply was long}
    long expectedBytes(long shape) {
        Size size = byShape.get(shape);
        return size == null ? 0 : size.bytes;
    }

    boolean isEmpty() {
        return byShape.isEmpty();
    }

    void forgetOld(long nowMs) {
        byShape.values().removeIf(size -> nowMs - size.atMs > AGE_MS_MAX);
    }
}
