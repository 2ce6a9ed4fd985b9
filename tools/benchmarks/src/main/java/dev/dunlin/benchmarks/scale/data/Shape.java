// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.data;

import java.util.List;
import java.util.function.IntUnaryOperator;

/// A kind of data. It consists of numbered items: keys, or the elements of one key.
///
/// An item's contents follow from its number and its version, which is 0 until it is changed.
public interface Shape {
    /// Items are written and read in blocks of this size.
    int BLOCK_ITEMS = 500;

    /// {@return the commands that create the block that begins with item `first`}
    List<Request> create(int first);

    /// {@return a command that gives an item this version} Sending it twice has the same effect as sending it once.
    Request change(int item, int version);

    /// {@return commands that read a whole block, with their replies}
    List<Request> read(int first, IntUnaryOperator versions);

    /// {@return commands whose replies show that there are no further elements}
    default List<Request> count(int items, int changedItems) {
        return List.of();
    }

    /// {@return the number of keys that so many items take}
    default int keys(int items) {
        return items;
    }
}
