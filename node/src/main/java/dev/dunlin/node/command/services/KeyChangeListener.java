// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.services;

/// Hears of every change to the keys of some slots, whatever has caused it.
///
/// Thread: called on the node's loop, in the middle of commands.
public interface KeyChangeListener {
    /// {@return whether it wants to hear of the keys of this slot}
    boolean concerns(int slot);

    /// A key has been created, changed or deleted. It may be named although nothing has changed.
    void changed(int database, byte[] key);

    /// All keys of at least one database have been deleted.
    void emptied();
}
