// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.audit;

/// What repeated failures have in common. It has no port, because a client that fails in a loop often reconnects.
///
/// @param event that of the failures' records
/// @param host an IP address, or the path of the Unix socket
public record FailureSource(String event, String user, String host, String command) {
    /// Stands for all sources for which [RepeatRules] has no room.
    static final FailureSource OTHERS = new FailureSource("", "", "", "");
}
