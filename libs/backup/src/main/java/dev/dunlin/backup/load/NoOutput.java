// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import dev.dunlin.backup.load.write.Output;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;

/// Drops all commands, for a reading that only needs the names of the keys.
final class NoOutput implements Output {
    @Override
    public void send(int database, int slot, List<byte[]> command) {}

    @Override
    public void sendToAll(int database, List<byte[]> command) {}

    @Override
    public void clear(SlotSet slots, int database) {}
}
