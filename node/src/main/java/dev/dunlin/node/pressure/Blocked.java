// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import dev.dunlin.node.pressure.MemoryQueue.Obstacle;
import java.util.ArrayList;
import java.util.List;

/// The clients that go on waiting after a [Round], in their order.
public final class Blocked {
    /// Short commands, scripts and transactions that lack room to begin.
    final List<QueuePlace> quick = new ArrayList<>();

    /// Replies and input that lack room.
    final List<QueuePlace> sized = new ArrayList<>();

    /// Input that waits until other input has finished.
    final List<QueuePlace> behindInput = new ArrayList<>();

    /// For how long nobody has been freeing memory although none of `sized` fits.
    long stalledMs;

    /// How much must be freed to end that stall.
    long missingBytes;

    Blocked() {}

    void add(QueuePlace place, Obstacle obstacle) {
        switch (obstacle) {
            case NO_ROOM_AT_ALL, RESERVE_IN_USE -> quick.add(place);
            case NO_ROOM_FOR_MEDIUM, NO_ROOM_FOR_LONG -> sized.add(place);
            case OTHER_INPUT -> behindInput.add(place);
        }
    }

    /// {@return whether a reply or input lacks memory that no client is freeing}
    public boolean isStalled() {
        return missingBytes > 0;
    }

    boolean lackRoom() {
        return !quick.isEmpty() || !sized.isEmpty();
    }
}
