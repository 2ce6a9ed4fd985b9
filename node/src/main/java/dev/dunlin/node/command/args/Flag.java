// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.args;

import java.util.Locale;

/// What a command declares about itself; the names are those that COMMAND prints.
public enum Flag {
    WRITE,
    READONLY,
    DENYOOM,
    /// A command that Redis has in a module. Such commands belong to no ACL category.
    MODULE,
    ADMIN,
    PUBSUB,
    NOSCRIPT,
    BLOCKING,
    LOADING,
    STALE,
    SKIP_MONITOR,
    SKIP_SLOWLOG,
    ASKING,
    FAST,
    NO_AUTH,
    NO_MANDATORY_KEYS,
    NO_ASYNC_LOADING,
    NO_MULTI,
    MOVABLEKEYS,
    ALLOW_BUSY,

    // COMMAND does not print the rest. Subcommands inherit them from their container.

    /// A read that may still change something and log it, such as PFCOUNT.
    MAY_REPLICATE,
    /// Fails while the disk refuses writes, although it is no write, so that monitoring notices.
    DENY_DISK_ERROR,
    /// Runs at once, even after MULTI.
    NOT_QUEUED,
    /// Allowed for a subscribed RESP2 client, which cannot tell other replies from messages.
    ALLOW_SUBSCRIBED,
    /// Allowed after a login with the internal secret of Redis.
    ALLOW_INTERNAL,
    /// Allowed in STANDBY APPLY, although it has no keys.
    ALLOW_APPLY,
    /// Uses the data set, although it has no keys and may be neither WRITE nor READONLY.
    SHOWS_DATA,
    /// Returns the names of keys of any slot.
    LISTS_KEYS,
    /// A read of more keys than it names, or the call of a script with `allow-cross-slot-keys`.
    READS_ANY_KEY,
    /// Emits no `keymiss` event, because it only looks at how a value is stored.
    SKIP_KEYMISS,
    /// Keeps nothing in the Java heap for each argument, or counts that itself.
    STREAMS_ARGS,
    /// Copies its values for the log after it has stored them.
    LOGS_COPY,
    /// A write that replies with a number for each argument, after its first change.
    REPLIES_PER_ARG,
    /// Left out of the audit log despite ADMIN. Control planes and replicas send it all the time.
    SKIP_AUDIT,
    /// Recorded in the audit log without ADMIN.
    AUDITED,
    /// Accepts no value and no password, so the audit log may show all its arguments.
    PLAIN_ARGS,
    /// Deletes or replaces data without naming keys. Implies AUDITED and PLAIN_ARGS.
    FLUSHES;

    /// {@return the name as COMMAND prints it}
    public String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean isPrinted() {
        return compareTo(MAY_REPLICATE) < 0;
    }

    @SuppressWarnings("EnumOrdinal") // A bit in a set of this process; never stored or sent.
    public long bit() {
        return 1L << ordinal();
    }
}
