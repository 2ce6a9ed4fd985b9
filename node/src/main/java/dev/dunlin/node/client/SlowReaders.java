// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.session.Client;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/// Checks the soft limit of output buffers, because a client that stays above it may never send another command.
///
/// Thread: owned by the node's loop.
public final class SlowReaders {
    private final Supplier<Collection<Client>> clients;
    private long checkedBytes;
    private boolean outputWaits;

    public SlowReaders(Supplier<Collection<Client>> clients) {
        this.clients = clients;
    }

    /// Visits no client if none had output at the last check, and none has got any since.
    ///
    /// @param queuedBytes the count of all output so far
    public void check(long queuedBytes) {
        if (!outputWaits && queuedBytes == checkedBytes) {
            return;
        }
        boolean waits = false;
        for (Client client : List.copyOf(clients.get())) {
            client.link().limitOutput();
            waits |= client.link().outputBufferBytes() > 0;
        }
        outputWaits = waits;
        checkedBytes = queuedBytes;
    }
}
