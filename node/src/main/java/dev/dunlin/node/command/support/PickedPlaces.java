// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.resp.ReplyWriter;
import java.util.Arrays;

/// Where the elements are that a command has picked from one value. They are collected first, because their number comes first in the reply.
///
/// Thread: the node's loop; valid until the value changes.
public final class PickedPlaces {
    private int[] places = new int[16];
    private int count;

    public void add(int place) {
        if (count == places.length) {
            HeapRoom.require(2L * count * Integer.BYTES);
            places = Arrays.copyOf(places, count * 2);
        }
        places[count++] = place;
    }

    public int count() {
        return count;
    }

    public int get(int index) {
        return places[index];
    }

    /// Begins the reply of HSCAN, SSCAN or ZSCAN. So many replies must follow.
    public static void replyScanHeader(long cursor, long replies, ReplyWriter reply) {
        reply.array(2);
        reply.bulk(Long.toUnsignedString(cursor));
        reply.array(replies);
    }
}
