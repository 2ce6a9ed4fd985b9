// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import dev.dunlin.backup.run.BackupException;

/// Decides from INFO whether a server's announcements can be trusted.
final class TrackingRules {
    /// The next step if they cannot.
    static final String WITHOUT_TRACKING = "stop its writers, and import with --scan alone";

    /// Redis 6.0.0 added tracking. It announces a flush properly from 6.0.6 on, and PERSIST from 6.0.7 on.
    private static final String TOO_OLD = "[1-5]\\..*|6\\.0\\.[0-6](\\D.*)?";

    private TrackingRules() {}

    static void requireComplete(String server, ServerInfo info) throws BackupException {
        String version = info.text("redis_version");
        if (version.matches(TOO_OLD)) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the source does not announce all changed keys: "
                            + server
                            + " is older than Redis 6.0.7",
                    "upgrade it, or " + WITHOUT_TRACKING);
        }
    }
}
