// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.follow;

import dev.dunlin.backup.server.ServerInfo;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// What a source has counted up to one moment.
///
/// @param commands by their names in INFO commandstats; empty if the server does not show them
public record Counters(ServerInfo info, Map<String, Calls> commands) {
    /// If all its operations fail with OVERFLOW FAIL, it still creates or extends the string, but neither counts nor announces a change.
    public static final String BITFIELD = "bitfield";

    public enum Kind {
        READ,
        /// COMMAND INFO does not describe it.
        UNKNOWN,
        WRITE
    }

    public record Calls(long count, Kind kind) {}

    public long calls(String command) {
        Calls calls = commands.get(command);
        return calls == null ? 0 : calls.count();
    }

    /// {@return whether the server has counted its commands since that moment, without a reset} Reading them calls INFO.
    public boolean countsCallsSince(Counters before) {
        return calls("info") > before.calls("info")
                && before.commands.keySet().stream()
                        .allMatch(name -> calls(name) >= before.calls(name));
    }

    public boolean hasEvictedSince(Counters before) {
        return info.hasEvictedSince(before.info);
    }

    /// {@return the databases to read} Some services list none.
    public SortedSet<Integer> databases() {
        var databases = new TreeSet<>(info.databases().keySet());
        databases.add(0);
        return databases;
    }

    /// {@return how many keys and fields the server has removed by itself}
    public long removals() {
        return info.number("expired_keys")
                + info.number("expired_subkeys")
                + info.number("expired_fields")
                + info.number("evicted_keys");
    }
}
