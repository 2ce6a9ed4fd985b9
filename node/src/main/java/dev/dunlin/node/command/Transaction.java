// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import java.util.ArrayList;
import java.util.List;

/// The transaction of one client: the commands queued since MULTI, and whether a key that it watches has changed.
///
/// Thread: owned by the node's loop.
public final class Transaction {
    private final List<QueuedCommand> queue = new ArrayList<>();
    private long queuedBytes;

    /// The database of the last SELECT that is queued, or -1.
    private int selected = -1;

    private boolean open;
    private boolean broken;
    private boolean watchedKeyChanged;

    /// {@return whether the client has sent MULTI, but not yet EXEC or DISCARD}
    public boolean isOpen() {
        return open;
    }

    public int size() {
        return queue.size();
    }

    /// {@return whether a command could not be queued, so that EXEC must fail}
    public boolean isBroken() {
        return broken;
    }

    /// {@return whether a watched key changed, so that EXEC answers nil}
    public boolean watchedKeyChanged() {
        return watchedKeyChanged;
    }

    /// {@return total bytes of the arguments of all queued commands}
    public long queuedBytes() {
        return queuedBytes;
    }

    void open() {
        open = true;
    }

    /// @param database -1 if the SELECT will fail
    void selects(int database) {
        selected = database < 0 ? selected : database;
    }

    /// {@return the database in which the next command that is queued will run}
    int database(int current) {
        return selected < 0 ? current : selected;
    }

    void markBroken() {
        broken = true;
        selected = -1;
    }

    void markWatchedKeyChanged() {
        watchedKeyChanged = true;
    }

    List<QueuedCommand> queue() {
        return queue;
    }

    /// Copies a command to the end of the queue, unless it is known already that none will run.
    ///
    /// A client that sends on regardless must hear from EXEC why the transaction failed, and not that its keys are in several slots.
    void add(Command command, Args args) {
        if (broken || watchedKeyChanged) {
            return;
        }
        QueuedCommand queued = QueuedCommand.copyOf(command, args);
        queuedBytes += queued.bytes();
        queue.add(queued);
    }

    /// Ends the transaction; watches end separately.
    void close() {
        for (QueuedCommand queued : queue) {
            queued.release();
        }
        queue.clear();
        queuedBytes = 0;
        selected = -1;
        open = false;
        broken = false;
    }

    void watchesEnded() {
        watchedKeyChanged = false;
    }
}
