// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.node.command.services.Shutdown;
import dev.dunlin.node.command.session.Client;

/// The shutdown of a [CommandHarness], which is closed by its owner and never by a command.
final class NoShutdown implements Shutdown {
    @Override
    public void begin(Client client, Manner manner, long nowMs) {
        throw unsupported();
    }

    @Override
    public void beginAfterScript(Client client, Manner manner) {
        throw unsupported();
    }

    @Override
    public boolean stopsScript(boolean losesWork) {
        return false;
    }

    @Override
    public void endWithoutSaving() {
        throw unsupported();
    }

    @Override
    public boolean abort() {
        return false;
    }

    @Override
    public long leftMs(long nowMs) {
        return 0;
    }

    @Override
    public boolean isUnderWay() {
        return false;
    }

    @Override
    public void forget(Client client) {}

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("the harness is closed by its owner");
    }
}
