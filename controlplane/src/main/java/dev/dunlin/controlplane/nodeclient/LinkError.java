// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import java.util.Map;

/// Why a replica is not connected to its primary.
public final class LinkError {
    private LinkError() {}

    /// {@return the end of a sentence about the replica with this INFO; empty if it names no error}
    public static String clause(Map<String, String> info) {
        String error = info.getOrDefault("master_link_error", "");
        return error.isEmpty() ? "" : "; the last error: " + error;
    }
}
