// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.args;

import static dev.dunlin.base.HeapBudget.UNCHECKED_BYTES;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.resp.RespError;

/// Refuses a command that would copy more into the Java heap than there is room for, because a full heap ends the node.
///
/// An object adds up the many small copies of one command; the static methods are for single large ones.
///
/// Thread: the node's loop.
public final class HeapRoom {
    public static final RespError FULL =
            RespError.of(
                    "ERR the command needs more of the Java heap than is free; raise DUNLIN_HEAP");

    public static final RespError KEPT_FULL =
            RespError.of(
                    "ERR the Java heap has no room for more state of this client; use fewer keys, or raise DUNLIN_HEAP");

    /// What it takes to sort or log an element: an object that refers to it, and places in lists.
    public static final int ELEMENT_BYTES = 40;

    private static final ScopedValue<Long> RESERVE_BYTES = ScopedValue.newInstance();

    private long elements;
    private long uncheckedBytes;

    /// {@return `element`, which the command keeps until it ends}
    ///
    /// @throws CommandException when all of them together are too much
    public byte[] keep(byte[] element) {
        elements++;
        uncheckedBytes += ELEMENT_BYTES + element.length;
        if (uncheckedBytes >= UNCHECKED_BYTES) {
            uncheckedBytes = 0;
            require(UNCHECKED_BYTES + elements * ELEMENT_BYTES);
        }
        return element;
    }

    /// @throws CommandException unless so many bytes are free
    public static void require(long bytes) {
        if (bytes >= UNCHECKED_BYTES) {
            CommandException.check(HeapBudget.hasRoom(bytes, RESERVE_BYTES.orElse(0L)), FULL);
        }
    }

    /// Runs a command that a primary has accepted, with more room than a client's command gets. Otherwise a write that
    /// just fits there would make a replica diverge whose heap is slightly fuller.
    public static void withReserve(Runnable command) {
        ScopedValue.where(RESERVE_BYTES, HeapBudget.replicaReserveBytes()).run(command);
    }

    /// Refuses what a client wants to keep until a later command, unless its account has room. The caller then charges the account.
    public static void requireKept(HeapAccount account, long bytes) {
        CommandException.check(account.hasRoom(bytes), KEPT_FULL);
    }

    /// {@return a copy of bytes in native memory}
    ///
    /// @throws CommandException unless there is room for it
    public static byte[] copy(long address, int bytes) {
        // One array must fit into the old generation, so the reserve does not count.
        CommandException.check(HeapBudget.hasRoom(bytes), FULL);
        byte[] copy = new byte[bytes];
        Memory.copyOut(address, copy, 0, bytes);
        return copy;
    }
}
