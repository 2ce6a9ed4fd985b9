// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.observe;

import dev.dunlin.node.acl.UserStats;
import dev.dunlin.node.command.table.Command;

/// The commands that share one reading of the clock; see [CommandTiming].
///
/// A pipeline often repeats one command, so equal neighbours form a run, which is counted in one step.
///
/// Thread: owned by the node's loop.
final class CommandGroup {
    // For each run.
    private final Command[] commands;
    private final UserStats[] users;
    private final long[] sharesEach;
    private final int[] lengths;

    private int runs;
    private int size;
    private long shares;

    CommandGroup(int sizeMax) {
        commands = new Command[sizeMax];
        users = new UserStats[sizeMax];
        sharesEach = new long[sizeMax];
        lengths = new int[sizeMax];
    }

    int size() {
        return size;
    }

    /// @param itsShares its part of the group's time, compared with the others; at least 1
    @SuppressWarnings("ReferenceEquality") // There is one object for each command and each user.
    void add(Command command, UserStats user, long itsShares) {
        size++;
        shares += itsShares;
        int last = runs - 1;
        if (last >= 0
                && commands[last] == command
                && users[last] == user
                && sharesEach[last] == itsShares) {
            lengths[last]++;
            return;
        }
        commands[runs] = command;
        users[runs] = user;
        sharesEach[runs] = itsShares;
        lengths[runs++] = 1;
    }

    /// Divides the time among the commands and their users. The group must not be empty.
    ///
    /// @param tracked whether to count it in the histograms as well
    void charge(long spentNs, boolean tracked) {
        double shareNs = (double) spentNs / (double) shares;
        for (int run = 0; run < runs; run++) {
            long eachNs = (long) (shareNs * (double) sharesEach[run]);
            commands[run].countNanos(eachNs, lengths[run], tracked);
            users[run].countNanos(eachNs * lengths[run]);
        }
    }

    void clear() {
        runs = 0;
        size = 0;
        shares = 0;
    }
}
