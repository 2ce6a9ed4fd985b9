// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.receipt;

import dev.dunlin.base.receipt.Receipt.Kind;
import dev.dunlin.base.receipt.Receipt.Outcome;
import org.jspecify.annotations.Nullable;

/// Decides whether a request with an id may run (ADR 140).
///
/// A request of a session runs only if the node can tell that it has never run: its session has no receipt with this or a higher
/// number, and it was made after the node's *horizon*. Whenever a node forgets a receipt, or gets data without receipts, it raises the
/// horizon to the latest time that such a request can have. So clocks decide only when a receipt is forgotten, not whether that is safe.
///
/// An application's own id has no time, so it counts as new once its receipt has expired.
public final class ReceiptRules {
    /// How long a session is remembered after its last request.
    public static final long SESSION_MS = 15 * 60_000;

    /// How far the time of a request may be ahead of the node's clock. It limits the horizon that data without receipts needs.
    public static final long AHEAD_MS_MAX = 2000;

    /// Of a longer reply, a receipt says only that the request has run.
    public static final int REPLY_BYTES_MAX = 1 << 20;

    /// The name of the receipt that [#gap] makes.
    public static final String GAP_NAME = Kind.GAP.name("", "");

    /// The name of the receipt that [#missingOwnIds] makes. It is kept and copied like a session's, but no session has an empty name.
    public static final String MISSING_OWN_IDS_NAME = Kind.SESSION.name("", "");

    public enum Verdict {
        /// It has never run.
        NEW,
        /// It has run, and gets the reply in its receipt.
        REPEAT,
        /// It has not run, and its client has given up on it.
        CANCELLED,
        /// The id belongs to another command.
        REUSED,
        /// It may have run.
        GONE,
        /// Its time is too far ahead.
        AHEAD
    }

    private ReceiptRules() {}

    /// @param stored the receipt with the id's name
    /// @param horizonMs the later one of the node's horizon and that of the id's slot
    public static Verdict judge(
            RequestId id, @Nullable Receipt stored, long horizonMs, long unixMs) {
        if (id.isOwn()) {
            return stored == null || stored.keptUntilMs() < unixMs
                    ? Verdict.NEW
                    : repeated(id, stored);
        }
        if (stored != null && stored.number() >= id.number()) {
            return stored.number() == id.number() ? repeated(id, stored) : Verdict.GONE;
        }
        if (id.madeMs() <= horizonMs) {
            return Verdict.GONE;
        }
        return id.madeMs() - AHEAD_MS_MAX > unixMs ? Verdict.AHEAD : Verdict.NEW;
    }

    private static Verdict repeated(RequestId id, Receipt stored) {
        return switch (stored.outcome()) {
            case PASSED -> Verdict.GONE;
            case CANCELLED -> Verdict.CANCELLED;
            case RAN, RESP2, RESP3, ANY_RESP ->
                    stored.digest() == id.digest() ? Verdict.REPEAT : Verdict.REUSED;
        };
    }

    /// @param ownMs how long the receipt of an application's id is kept
    public static Receipt receipt(
            RequestId id, Outcome outcome, byte[] reply, long unixMs, long ownMs) {
        long keptUntilMs = unixMs + (id.isOwn() ? ownMs : SESSION_MS);
        return new Receipt(
                id.name(),
                id.number(),
                id.madeMs(),
                id.slot(),
                id.digest(),
                keptUntilMs,
                outcome,
                reply);
    }

    /// {@return what a node keeps of two receipts with the same name} The higher number wins. It stands for the other request too, so it
    /// takes the later times.
    public static Receipt merged(Receipt stored, Receipt added) {
        if (added.kind() == Kind.OWN) {
            return added;
        }
        Receipt later = stored.number() > added.number() ? stored : added;
        return new Receipt(
                later.name(),
                later.number(),
                Math.max(stored.madeMs(), added.madeMs()),
                later.slot(),
                later.digest(),
                Math.max(stored.keptUntilMs(), added.keptUntilMs()),
                later.outcome(),
                later.reply());
    }

    /// {@return what a node may know of a session whose last request is in a slot of another node} That write can still be undone there,
    /// but the earlier requests of the session are over in any case.
    public static Receipt withoutLastRequest(Receipt session) {
        return session.outcome() == Outcome.PASSED
                ? session
                : new Receipt(
                        session.name(),
                        session.number() - 1,
                        session.madeMs(),
                        session.slot(),
                        0,
                        session.keptUntilMs(),
                        Outcome.PASSED,
                        Receipt.NO_REPLY);
    }

    /// {@return the horizon for data that lacks the receipts of its writes up to this Unix time}
    public static long horizonWithoutReceipts(long unixMs) {
        return unixMs + AHEAD_MS_MAX;
    }

    /// {@return the receipt that says that applications' own ids may have run up to this Unix time, without a receipt here}
    ///
    /// Such an id has no time, so none can count as new until the missing receipts would have expired.
    ///
    /// @param ownMs how long the receipt of an application's id is kept
    public static Receipt missingOwnIds(long unixMs, long ownMs) {
        return new Receipt(
                MISSING_OWN_IDS_NAME, 0, 0, 0, 0, unixMs + ownMs, Outcome.PASSED, Receipt.NO_REPLY);
    }

    /// {@return the receipt that raises the horizon of one slot, because the slot has come without its receipts}
    public static Receipt gap(int slot, long unixMs) {
        return new Receipt(
                GAP_NAME,
                0,
                horizonWithoutReceipts(unixMs),
                slot,
                0,
                unixMs + SESSION_MS,
                Outcome.PASSED,
                Receipt.NO_REPLY);
    }
}
