// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.node.command.services.MigrateRequest;
import dev.dunlin.node.command.services.Migrator;
import java.util.function.Consumer;

/// For a harness, which has no other nodes.
final class NoMigrator implements Migrator {
    @Override
    public void send(MigrateRequest request, Consumer<Answer> onDone) {
        throw new UnsupportedOperationException("the harness has no other nodes");
    }

    @Override
    public void retryHeldSoon() {}

    @Override
    public int idleConnections() {
        return 0;
    }

    @Override
    public boolean isSending() {
        return false;
    }

    @Override
    public boolean isSending(int database, byte[] key) {
        return false;
    }
}
