// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.NativeCopy;
import dev.dunlin.node.command.log.LogWriter;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.KeySlot;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Allocator;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Deletes the keys that have arrived at another node, and logs that.
///
/// Thread: owned by the node's loop.
public final class ArrivedKeys implements KeyMigrator.Arrivals {
    private final Keyspace keyspace;
    private final CommandContext context;
    private final LogWriter log;
    private final BooleanSupplier mayDelete;
    private final Runnable endOfTurn;
    private final Runnable retryHeld;

    /// @param mayDelete whether this node is a primary whose log may grow now
    /// @param endOfTurn sends what was logged
    /// @param retryHeld runs the commands that waited for these keys
    public ArrivedKeys(
            Keyspace keyspace,
            CommandContext context,
            LogWriter log,
            BooleanSupplier mayDelete,
            Runnable endOfTurn,
            Runnable retryHeld) {
        this.keyspace = keyspace;
        this.context = context;
        this.log = log;
        this.mayDelete = mayDelete;
        this.endOfTurn = endOfTurn;
        this.retryHeld = retryHeld;
    }

    @Override
    public boolean mayDelete() {
        return mayDelete.getAsBoolean();
    }

    @Override
    public void delete(int database, List<byte[]> keys) {
        for (byte[] key : keys) {
            delete(keyspace.database(database), key);
        }
        if (log.isActive()) {
            log.append(database, KeyMigrator.deletion(keys));
            endOfTurn.run();
        }
    }

    private void delete(Database database, byte[] key) {
        NativeCopy.run(key, address -> delete(database, key, address));
    }

    private void delete(Database database, byte[] key, long address) {
        int slot = database.slots() == 1 ? 0 : KeySlot.of(address, key.length);
        long hash = keyspace.hash(address, key.length);
        int ref = database.find(slot, address, key.length, hash);
        if (ref != Allocator.NULL) {
            database.delete(slot, ref, hash);
            context.listeners().watches().changed(database.number(), key, false);
            context.listeners().invalidateCopies(database.number(), key);
        }
    }

    @Override
    public void settled() {
        retryHeld.run();
    }
}
