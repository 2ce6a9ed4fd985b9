// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import dev.dunlin.backup.server.ServerInfo;
import java.util.Map;

/// What a source has counted up to one moment.
///
/// @param commands by their names in INFO commandstats; empty if the server does not show them
record Counters(ServerInfo info, Map<String, Calls> commands) {
    enum Kind {
        READ,
        /// COMMAND INFO does not describe it.
        UNKNOWN,
        WRITE
    }

    record Calls(long count, Kind kind) {}

    long calls(String command) {
        Calls calls = commands.get(command);
        return calls == null ? 0 : calls.count();
    }

    /// {@return how many keys and fields the server has removed by itself}
    long removals() {
        return info.number("expired_keys")
                + info.number("expired_subkeys")
                + info.number("expired_fields")
                + info.number("evicted_keys");
    }
}
