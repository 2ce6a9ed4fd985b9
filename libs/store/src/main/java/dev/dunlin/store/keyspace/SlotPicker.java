// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import java.util.random.RandomGenerator;

/// Draws random slots: the more keys a slot has, the more often it is drawn.
///
/// It counts the keys of all slots, and uses these numbers for as many draws as there are slots before it counts again: on
/// average a draw costs a look at one slot. In the meantime the numbers become slightly wrong, which does not matter for
/// sampling.
///
/// Thread: owned by the node's loop.
final class SlotPicker {
    /// Keys in all slots up to and including this one.
    private int[] upTo = {};

    private int drawsLeft;

    /// {@return a slot, which may have lost its keys since they were counted}
    int pick(Database database, RandomGenerator random) {
        if (drawsLeft-- <= 0) {
            countKeys(database);
        }
        int all = upTo[upTo.length - 1];
        return all == 0 ? 0 : firstAbove(random.nextInt(all));
    }

    private void countKeys(Database database) {
        if (upTo.length != database.slots()) {
            upTo = new int[database.slots()];
        }
        int sum = 0;
        for (int slot = 0; slot < upTo.length; slot++) {
            sum += database.slotSize(slot);
            upTo[slot] = sum;
        }
        // In a small database the numbers change quickly, so they are used for fewer draws.
        drawsLeft = Math.min(upTo.length, sum);
    }

    private int firstAbove(int drawn) {
        int low = 0;
        int high = upTo.length - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (upTo[middle] > drawn) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
