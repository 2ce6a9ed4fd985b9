// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

/// The commands that share one reading of the clock; see [CommandTiming].
///
/// A pipeline often repeats one command, so equal neighbours form a run, which is counted in one step.
///
/// Thread: owned by the node's loop.
final class CommandGroup {
    // For each run.
    private final Command[] commands;
    private final long[] sharesEach;
    private final int[] lengths;

    private int runs;
    private int size;
    private long shares;

    CommandGroup(int sizeMax) {
        commands = new Command[sizeMax];
        sharesEach = new long[sizeMax];
        lengths = new int[sizeMax];
    }

    int size() {
        return size;
    }

    /// @param itsShares its part of the group's time, compared with the others; at least 1
    @SuppressWarnings("ReferenceEquality") // The table has one object for each command.
    void add(Command command, long itsShares) {
        size++;
        shares += itsShares;
        int last = runs - 1;
        if (last >= 0 && commands[last] == command && sharesEach[last] == itsShares) {
            lengths[last]++;
            return;
        }
        commands[runs] = command;
        sharesEach[runs] = itsShares;
        lengths[runs++] = 1;
    }

    /// Divides the time among the commands, of which there must be one.
    ///
    /// @param tracked whether to count it in the histograms as well
    void charge(long spentNs, boolean tracked) {
        double shareNs = (double) spentNs / (double) shares;
        for (int run = 0; run < runs; run++) {
            long eachNs = (long) (shareNs * (double) sharesEach[run]);
            commands[run].countNanos(eachNs, lengths[run], tracked);
        }
    }

    void clear() {
        runs = 0;
        size = 0;
        shares = 0;
    }
}
