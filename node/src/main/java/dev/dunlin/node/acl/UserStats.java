// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import dev.dunlin.base.cluster.UserCounters;
import java.util.concurrent.TimeUnit;

/// What the clients of one user have used of the node.
///
/// Thread: owned by the node's loop.
public final class UserStats {
    private long commands;
    private long nanoseconds;
    private long bytesIn;
    private long bytesOut;
    private long denials;

    public void countCommand() {
        commands++;
    }

    public void countNanos(long spent) {
        nanoseconds += spent;
    }

    public void countReceived(long bytes) {
        bytesIn += bytes;
    }

    public void countSent(long bytes) {
        bytesOut += bytes;
    }

    void countDenial() {
        denials++;
    }

    boolean isEmpty() {
        return (commands | bytesIn | bytesOut | denials) == 0;
    }

    UserCounters read(String name) {
        long microseconds = TimeUnit.NANOSECONDS.toMicros(nanoseconds);
        return new UserCounters(name, commands, microseconds, bytesIn, bytesOut, denials);
    }

    void reset() {
        commands = 0;
        nanoseconds = 0;
        bytesIn = 0;
        bytesOut = 0;
        denials = 0;
    }
}
