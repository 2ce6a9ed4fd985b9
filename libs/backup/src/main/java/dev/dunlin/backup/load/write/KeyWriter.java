// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import java.io.IOException;
import java.util.List;

/// Takes the commands that rebuild one key of a snapshot. They name the key itself, and PEXPIREAT is the last one if it has a TTL.
///
/// Thread: that of its input.
@FunctionalInterface
public interface KeyWriter {
    /// What becomes of a key that the target has under the same name.
    enum Existing {
        /// The load expects none, or the value's first command overwrites it.
        NONE,
        REPLACED,
        KEPT
    }

    @SuppressWarnings("ArrayRecordComponent") // It is not compared.
    record Key(int database, int slot, byte[] name, Existing existing) {}

    void send(List<byte[]> command) throws IOException;

    /// Call it after the last command. {@return false if the target has dropped the unfinished value, and so has kept the key as it was}
    default boolean finish() throws IOException {
        return true;
    }
}
