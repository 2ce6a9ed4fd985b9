// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

/// How a target runs the server of one node. [ChaosNode] makes one change at a time.
interface NodeProcess {
    void start();

    /// Does nothing if the server is gone.
    void kill();

    void pause();

    /// Does nothing if the server is not paused.
    void resume();

    boolean isRunning();

    /// {@return the process that serves, or served last, as this machine numbers it}
    long pid();

    String log();

    /// Takes the process id that the server reports. It differs from the started one when a launcher keeps running.
    default void adoptServerPid(long pid) {}
}
