// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides what an error reply means for a request. The rule: after an attempt has gone unanswered, only the receipt, or the node's word that the
/// request has not run and never will, is an outcome.
final class VerdictRules {
    enum Verdict {
        DELIVER,
        RESEND,
        /// The node has refused the id's time, and no attempt can have run.
        RESEND_WITH_NEW_ID,
        /// Ask for the receipt, which also keeps a delayed attempt from running.
        FETCH,
        NOT_RUN,
        UNKNOWN
    }

    enum IdKind {
        NONE,
        SESSION,
        OWN
    }

    /// @param mayHaveRun whether an earlier attempt has gone unanswered
    /// @param fetched whether this attempt has only asked for the receipt
    record Facts(IdKind id, boolean mayHaveRun, boolean fetched, boolean followsRedirects) {}

    private static final Set<String> TEMPORARY =
            Set.of("CLUSTERDOWN", "LOADING", "MASTERDOWN", "NOREPLICAS", "TRYAGAIN");
    private static final Set<String> REDIRECTS = Set.of("ASK", "MOVED");
    private static final Set<String> ABOUT_TIME = Set.of("IDAHEAD", "RECEIPTGONE");

    /// A node may answer so without looking for a receipt.
    private static final Set<String> REFUSALS =
            Set.of(
                    "ASK",
                    "BUSY",
                    "CROSSSLOT",
                    "EXECABORT",
                    "MISCONF",
                    "MOVED",
                    "NOAUTH",
                    "NOPERM",
                    "NORECEIPTS",
                    "OOM",
                    "READONLY");

    /// Redis's protocol has no codes for these two.
    private static final String EXEC_REFUSED = "EXECABORT Transaction discarded because of: ";

    private static final String UNKNOWN_COMMAND = "ERR unknown command 'ONCE'";

    private VerdictRules() {}

    static Verdict verdict(String error, Facts facts) {
        String code = code(error);
        boolean session = facts.id == IdKind.SESSION;
        // A transaction has lost its watched keys before any attempt could run.
        if (session && facts.fetched && !facts.mayHaveRun) {
            return Verdict.NOT_RUN;
        }
        if (TEMPORARY.contains(code) || (REDIRECTS.contains(code) && facts.followsRedirects)) {
            return Verdict.RESEND;
        }
        if (facts.id == IdKind.NONE) {
            return Verdict.DELIVER;
        }
        if (facts.fetched && code.equals("NOTRUN")) {
            // With an own id, the delayed attempt can still run.
            return facts.mayHaveRun && !session ? Verdict.UNKNOWN : Verdict.NOT_RUN;
        }
        if (nodeTimeMs(error) >= 0 && session) {
            return facts.mayHaveRun ? Verdict.UNKNOWN : Verdict.RESEND_WITH_NEW_ID;
        }
        if (!facts.mayHaveRun || code.equals("HASRUN")) {
            return Verdict.DELIVER;
        }
        if (session && !facts.fetched) {
            return Verdict.FETCH;
        }
        return REFUSALS.contains(code) || ABOUT_TIME.contains(code) || lacksIds(error)
                ? Verdict.UNKNOWN
                : Verdict.DELIVER;
    }

    /// {@return the error of the last reply; if that says only that a transaction was aborted, its reason, provided that it will pass}
    static @Nullable String decisiveError(List<Reply> replies) {
        String last = replies.getLast().error();
        if (last == null || replies.size() == 1 || !code(last).equals("EXECABORT")) {
            return last;
        }
        return replies.stream()
                .map(Reply::error)
                .filter(Objects::nonNull)
                .map(error ->
                        error.startsWith(EXEC_REFUSED)
                                ? error.substring(EXEC_REFUSED.length())
                                : error)
                .filter(error -> TEMPORARY.contains(code(error)) || REDIRECTS.contains(code(error)))
                .findFirst()
                .orElse(last);
    }

    /// {@return whether a node that answers EXEC so may still be inside MULTI, as one that does not know ONCE is}
    static boolean leavesTransactionOpen(@Nullable String error) {
        return error != null && code(error).equals("ERR");
    }

    /// {@return whether MULTI was refused and a command after it was not, which happens if the user has just lost the right to it}
    static boolean ranOutsideTransaction(List<Reply> replies) {
        return replies.getFirst().error() != null
                && replies.stream().anyMatch(reply -> reply.error() == null);
    }

    static boolean isTemporary(String error) {
        return TEMPORARY.contains(code(error));
    }

    static boolean lacksIds(String error) {
        return error.startsWith(UNKNOWN_COMMAND);
    }

    /// {@return the node's time if the error has it, or else -1}
    static long nodeTimeMs(String error) {
        String[] words = error.split(" ", 3);
        return ABOUT_TIME.contains(words[0]) && words.length > 1 && words[1].matches("\\d{1,18}")
                ? Long.parseLong(words[1])
                : -1;
    }

    private static String code(String error) {
        int end = error.indexOf(' ');
        return end < 0 ? error : error.substring(0, end);
    }
}
