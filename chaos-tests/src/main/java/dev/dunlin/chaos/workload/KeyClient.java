// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import dev.dunlin.chaos.client.Outcome;

/// Writes and reads single keys, and says for each operation whether it is known to have succeeded.
public interface KeyClient extends AutoCloseable {
    /// Writes a value that is unique for its key.
    Outcome write(String key, String value);

    /// Reads a key.
    Outcome read(String key);

    @Override
    void close();
}
