// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.history;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// One line of a history.
///
/// @param index position in the total order, from 0
/// @param timeNs nanoseconds since the history's origin; never decreases with `index`
/// @param process who acted: a client process (from 0), [#NEMESIS] or [#OBSERVER]
/// @param workload the workload of a client's operation; otherwise empty
/// @param function the operation, the fault's name, or what was observed
/// @param key the key; for faults and observations, the nodes concerned
/// @param value the argument of an invocation, or the result of a completion; null for nil
/// @param node the node that the operation was sent to, or `-`
/// @param position where the operation's journal entry was appended, from 1; or [#NO_ENTRY], [#ENTRY_REFUSED], [#ENTRY_UNKNOWN]
/// @param detail error text or other remarks
public record Event(
        long index,
        long timeNs,
        int process,
        Kind kind,
        String workload,
        String function,
        String key,
        @Nullable String value,
        String node,
        int position,
        @Nullable String detail) {
    /// The process number of faults and heals.
    public static final int NEMESIS = -1;

    /// The process number of what was seen from outside, such as role changes.
    public static final int OBSERVER = -2;

    /// The position of an operation for which no journal entry was sent.
    public static final int NO_ENTRY = 0;

    public static final int ENTRY_REFUSED = -1;
    public static final int ENTRY_UNKNOWN = -2;

    public static final String WRITE = "write";
    public static final String READ = "read";

    /// Begins the function of an operation that another program has reported after its end, so that its duration is unknown.
    public static final String REPORTED = "reported-";

    /// A read on a connection in READONLY mode.
    public static final String REPLICA_READ = "replica-read";

    /// A page of a journal, read at the end: the indexes of invocations, separated by commas.
    public static final String JOURNAL_READ = "journal-read";

    /// WAIT for the operation whose index is the argument. The result is [#CONFIRMED] if all replicas have it.
    public static final String WAIT = "wait";

    public static final String CONFIRMED = "confirmed";

    /// A blocking command that takes one element. Its argument is the worker's number and the timeout in milliseconds.
    public static final String BLOCKING_TAKE = "blocking-take";

    /// An observed role: the key is the node, the value is `role:configEpoch`, and the detail is the node's shard.
    public static final String ROLE = "role";

    /// The value of a role event of a node that does not answer.
    public static final String SILENT = "silent";

    /// A node has ended although the harness did not kill it.
    public static final String EXIT = "exit";

    /// A fault has taken a member of an in-sync set away while writes waited for their commit. The key is the shard's primary, and the value
    /// is the size of those writes in bytes.
    public static final String MEMBER_LOST = "member-lost";

    /// An atomic migration has failed. The key is its source, the value is a time in nanoseconds before it began, and the detail has the reason.
    public static final String MIGRATION_FAILED = "migration-failed";

    /// Traffic has ended and all faults are healed. Later operations are the final reads.
    public static final String FINAL_READS = "final-reads";

    /// The four kinds of line.
    public enum Kind {
        /// An operation or a fault begins.
        INVOKE,
        /// It was acknowledged.
        OK,
        /// It definitely did not happen.
        FAIL,
        /// Its outcome is unknown.
        INFO;

        private final String word = name().toLowerCase(Locale.ROOT);

        /// {@return the word used in the file}
        public String word() {
            return word;
        }
    }
}
