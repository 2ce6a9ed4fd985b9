// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import java.io.IOException;
import java.util.List;

/// Where a [Replay] sends its commands.
interface Output {
    void send(int database, int slot, List<byte[]> command) throws IOException;

    /// Sends a command that rebuilds a part of a snapshot's key.
    default void rebuild(int database, int slot, List<byte[]> command) throws IOException {
        send(database, slot, command);
    }

    /// Sends a command without keys to every shard.
    void sendToAll(int database, List<byte[]> command) throws IOException;
}
