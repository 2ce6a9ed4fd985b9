// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.ServerInfo;
import java.util.Optional;

/// Decides from INFO whether a server can be scanned, and whether the copy is exact.
final class ScanRules {
    /// What the user is told of a copy that may not be exact.
    static final String MAY_MISS =
            "the copy can lack new and renamed keys, keep deleted keys, and have old values or a part of a"
                    + " transaction. For an exact copy, stop the writers, and import again with --flush";

    /// A save resets this counter. The replication offset would not do, because pings advance it.
    private static final String CHANGES = "rdb_changes_since_last_save";

    private static final String SAVED = "rdb_last_save_time";

    private ScanRules() {}

    static void requireScannable(String server, ServerInfo info) throws BackupException {
        // Its payloads may have a FieldTtlTrailer, which a file cannot hold.
        if (!info.text("dunlin_version").isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.USAGE,
                    server + " is a Dunlin node, which gives an exact snapshot",
                    "leave out --scan");
        }
        if (info.text("master_link_status").equals("down")) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    server + " is a replica without a link to its primary, so its data may be old",
                    "name the primary");
        }
    }

    /// {@return why the copy may not be exact; empty if the server has counted no write}
    static Optional<String> doubt(ServerInfo before, ServerInfo after) {
        long changes = after.number(CHANGES) - before.number(CHANGES);
        if (changes > 0) {
            return Optional.of("was written to during the scan");
        }
        return changes < 0
                        || after.text(CHANGES).isEmpty()
                        || !after.text(SAVED).equals(before.text(SAVED))
                ? Optional.of("does not show whether it was written to during the scan")
                : Optional.empty();
    }

    static boolean hasFunctions(ServerInfo info) {
        return !info.text("redis_version").matches("[1-6]\\..*");
    }
}
