// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.scan;

import dev.dunlin.backup.server.ServerInfo;

/// Decides whether a scan has missed a part of its source.
final class ScanCoverageRules {
    /// INFO also counts keys that have expired and are not deleted yet. Redis keeps those below this part.
    private static final int EXPIRED_PART = 10;

    /// If keys come and go, their number varies by about its square root.
    private static final int DEVIATIONS = 3;

    private ScanCoverageRules() {}

    /// {@return whether neither expiry nor chance explains that so few keys were found}
    static boolean isFarFewer(long found, long reported) {
        long missing = reported - found;
        return missing > reported / EXPIRED_PART
                && missing > DEVIATIONS * Math.sqrt((double) reported);
    }

    /// {@return whether a server that refuses FUNCTION DUMP with this error may have functions}
    static boolean hidesFunctions(ServerInfo info, String error) {
        return info.text("number_of_libraries").isEmpty()
                ? error.startsWith("NOPERM")
                : info.number("number_of_libraries") > 0;
    }
}
