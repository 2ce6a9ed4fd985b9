// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static dev.dunlin.node.durability.ReplyBarrier.ALL_WRITES;
import static dev.dunlin.node.durability.ReplyBarrier.NO_WRITE;

import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.command.ShownWrites;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.durability.ReplyBarrier;
import dev.dunlin.node.resp.ReplyWriter;
import org.jspecify.annotations.Nullable;

/// Collects the writes that the replies of one client's batch must wait for. These replies leave together, unless a failover undoes
/// only the later writes; see [BatchPrefixes].
///
/// Thread: owned by the node's loop. No method allocates.
final class BatchDependence {
    private final ReplyBarrier barrier;
    private final CommandRunner runner;
    private final ShownWrites writes;
    private final ReplyWriter reply;

    /// Position of the log before the client's first write of this batch.
    private long mark;

    /// Whether the node is a lossless primary.
    private boolean usesCommits;

    /// Whether a command has run with CLIENT DURABILITY OFF.
    private boolean skipsCommits;

    /// The last write that the replies of the finished commands may show, and the same for the running command; see [ShownWrites].
    private long shown;

    private long shownByRunning;

    // What the log and the count of invalidations were before the running command.
    private long markBefore;
    private long invalidationsBefore;

    /// @param reply where the batch's replies are written
    BatchDependence(ReplyBarrier barrier, CommandRunner runner, ReplyWriter reply) {
        this.reply = reply;
        this.barrier = barrier;
        this.runner = runner;
        this.writes = runner.context().shownWrites();
    }

    void begin() {
        mark = barrier.mark();
        usesCommits = barrier.usesCommits();
        skipsCommits = false;
        shown = NO_WRITE;
        shownByRunning = NO_WRITE;
    }

    /// {@return whether the client's next command must be reported with [#starting], and then [#ended] or [#held]}
    boolean awaitsCommit(Client client) {
        skipsCommits |= !client.awaitsCommit();
        return usesCommits && client.awaitsCommit();
    }

    /// Needed because replies can leave before the command ends: those before a slow script, and a long value of GET.
    ///
    /// @param command null if it is unknown
    void starting(ClientConnection connection, @Nullable Command command, Args args) {
        Client client = connection.client();
        markBefore = barrier.mark();
        invalidationsBefore = runner.invalidationsWritten();
        shownByRunning = command == null ? NO_WRITE : writes.last(command, args);
        if (client.isSubscribed() && (command == null || !command.readsOnlyNamedKeys())) {
            // SUBSCRIBE and UNSUBSCRIBE carry the keyspace events that wait for the client.
            shownByRunning = ALL_WRITES;
        }
        if (shownByRunning != NO_WRITE && !reply.isEmpty()) {
            connection.output().beginsWith(reply.writtenBytes(), barrier.dependence(mark, shown));
        }
    }

    /// The command must wait, and has not replied.
    void held() {
        shownByRunning = NO_WRITE;
    }

    void ended(@Nullable Command command, Args args) {
        if (command != null && command.readsOnlyNamedKeys() && barrier.mark() != markBefore) {
            // It has expired or evicted keys, which matters only if they are its own.
            shownByRunning = writes.last(command, args);
            mark = mark == markBefore ? barrier.mark() : mark;
        }
        if (runner.invalidationsWritten() != invalidationsBefore) {
            shownByRunning = ALL_WRITES;
        }
        if (command != null && command.has(Flag.READONLY)) {
            barrier.countRead(shownByRunning);
        }
        shown = Math.max(shown, shownByRunning);
    }

    /// {@return what the replies so far depend on; see [ReplyBarrier#dependence]}
    long value() {
        return barrier.dependence(mark, Math.max(shown, shownByRunning));
    }

    /// {@return whether the replies wait for the commit of all that they show, and so need no lease when they are sent}
    boolean replacesLease() {
        return barrier.commitsReplaceLease()
                && !skipsCommits
                && usesCommits == barrier.usesCommits();
    }
}
