// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.services;

import dev.dunlin.node.command.session.Client;

/// Whose command runs now, and when. The parts below the engine see only this much of its context.
///
/// Thread: owned by the node's loop.
public interface CurrentCall {
    Client client();

    /// {@return Unix time in milliseconds, for dates such as when a key expires; it does not change during a command or a transaction}
    long unixMs();

    /// {@return the time for durations and deadlines; see [NodeServices#steadyMs]}
    long steadyMs();

    /// {@return the node's other parts}
    NodeServices services();

    /// Charges no command for the time until the next one begins.
    void pauseTiming();
}
