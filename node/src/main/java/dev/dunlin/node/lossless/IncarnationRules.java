// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

/// Decides when the incarnation file is written and deleted, and what this node may acknowledge meanwhile.
///
/// The file promises that the append-only files have everything that this incarnation has acknowledged. So a node acknowledges synced
/// writes only after it has written the file, and writes in memory only after the file is gone.
///
/// Pure. One file operation is under way at a time.
final class IncarnationRules {
    /// From where a node acknowledges writes.
    enum Strength {
        /// The shard is asynchronous, or the node has no complete data set.
        NONE,
        MEMORY,
        DISK
    }

    /// What to do with the file. Call [#done] when it has ended.
    enum Step {
        WAIT,
        WRITE,
        DELETE
    }

    private long incarnation;
    private boolean mayExist;

    /// The incarnation that this process has written to the file, 0 if none.
    private long written;

    private boolean isDamaged;
    private Step running = Step.WAIT;
    private long writing;

    /// @param mayExist whether there may be a file
    IncarnationRules(long incarnation, boolean mayExist) {
        this.incarnation = incarnation;
        this.mayExist = mayExist;
    }

    long incarnation() {
        return incarnation;
    }

    /// The node may have lost a write that it has acknowledged.
    void renew(long next) {
        incarnation = next;
    }

    /// {@return whether the file should name the current incarnation, and no operation is changing it}
    boolean isWritten() {
        return running == Step.WAIT && written == incarnation;
    }

    /// The file must be written again. The node acknowledges writes meanwhile: without the file it cannot lead after a restart.
    void fileIsDamaged() {
        isDamaged = true;
    }

    /// @param filesComplete whether the append-only files hold the data set and follow its changes
    Step next(Strength strength, boolean filesComplete) {
        if (running != Step.WAIT) {
            return Step.WAIT;
        }
        if (strength == Strength.DISK && filesComplete && (written != incarnation || isDamaged)) {
            running = Step.WRITE;
            writing = incarnation;
            mayExist = true;
        } else if (strength != Strength.DISK && mayExist) {
            running = Step.DELETE;
            written = 0;
        }
        return running;
    }

    void done(boolean succeeded) {
        if (succeeded && running == Step.WRITE) {
            written = writing;
            isDamaged = false;
        } else if (succeeded && running == Step.DELETE) {
            mayExist = false;
        }
        running = Step.WAIT;
    }

    boolean mayAcknowledge(Strength strength) {
        return switch (strength) {
            case NONE -> false;
            case MEMORY -> !mayExist;
            case DISK -> written == incarnation;
        };
    }
}
