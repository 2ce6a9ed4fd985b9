// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.store.value.json.JsonException;

/// Limits the time and the Java heap that the paths of one command take. A step is about one visit of a node.
///
/// Thread: the node's loop.
final class WorkBudget {
    static final long STEPS_MAX = 20_000_000;

    private boolean limited = true;
    private long steps;

    void begin(boolean withLimit) {
        limited = withLimit;
        steps = 0;
    }

    void spend(long more) {
        steps += more;
        if (steps > STEPS_MAX && limited) {
            throw new JsonException(
                    "ERR the JSON path needs more than "
                            + STEPS_MAX
                            + " steps; use a narrower path");
        }
    }

    void spendOnText(int bytes) {
        spend(1L + bytes / Long.BYTES);
    }

    /// A command that a primary has accepted gets more room, so that it does not fail on the replica alone.
    void requireHeap(long bytes) {
        if (bytes >= HeapBudget.UNCHECKED_BYTES
                && (bytes > Integer.MAX_VALUE
                        || !HeapBudget.hasRoom(
                                bytes, limited ? 0 : HeapBudget.replicaReserveBytes()))) {
            throw new JsonException(
                    "ERR the JSON path needs more of the Java heap than is free; raise DUNLIN_HEAP");
        }
    }
}
