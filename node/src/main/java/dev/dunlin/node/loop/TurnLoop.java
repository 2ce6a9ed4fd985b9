// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import java.util.concurrent.TimeUnit;

/// The clocks and tasks of a node's loop, without its sockets. [NodeLoop] implements and describes them, and a simulation runs them in
/// virtual time.
///
/// Thread: called on the loop.
public interface TurnLoop {
    long turn();

    long turnNs();

    long steadyMs();

    long unixMs();

    Runnable reusable(Runnable task);

    void submit(Runnable task);

    Timer timer(long delay, TimeUnit unit, Runnable task);

    boolean isInTask();

    void serveSockets();

    boolean endsNode(Throwable cause);

    /// {@return whether the loop is shutting down, so that a timer may be refused}
    boolean isEnding();
}
