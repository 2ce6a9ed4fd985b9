// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.base.receipt.ReceiptRules;
import dev.dunlin.node.resp.RespError;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The errors of requests with ids. Packages for client libraries depend on their codes, and on the time that follows two of them.
final class OnceErrors {
    static final RespError NOT_A_WRITE =
            RespError.of("ERR ONCE takes only commands that read or write keys, scripts and EXEC");
    static final RespError IN_MULTI =
            RespError.of("ERR ONCE is not allowed inside MULTI; give the id to EXEC");
    static final RespError NO_KEY =
            RespError.of(
                    "ERR ONCE needs a command with a key, because the cluster has several shards");
    static final RespError FETCH_AFTER_WATCH =
            RespError.of("ERR a watched key has changed; send FETCH without WATCH");
    static final RespError REUSED =
            RespError.of("IDREUSED This id was used for another command, so this one has not run");
    static final RespError NOT_RUN = RespError.of("NOTRUN This request has not run");
    static final RespError REPLY_NOT_STORED =
            RespError.of("HASRUN This request has run, but its reply was not stored");
    static final RespError OTHER_PROTOCOL =
            RespError.of(
                    "HASRUN This request has run; repeat it with the other version of RESP to get its reply");
    static final RespError OLD_REPLICA =
            RespError.of(
                    "NORECEIPTS A replica of this node cannot keep receipts; upgrade or remove it, or use ONCE SEQ");
    static final RespError MISSING_OWN_IDS =
            RespError.of(
                    "NORECEIPTS This id may have run, because this cluster was a standby that got no receipts; wait for receipt-ttl, use ONCE SEQ, or run RECEIPTS FLUSH to count all ids as new");
    static final RespError OPEN_SLOT =
            RespError.of(
                    "TRYAGAIN The slot is migrating key by key, so a receipt could not follow");

    /// The codes after which clients send a request again.
    private static final Pattern REFUSAL =
            Pattern.compile(
                    "-((?:ASK|BUSY|CLUSTERDOWN|LOADING|MASTERDOWN|MOVED|NOREPLICAS|NOSCRIPT|READONLY|TRYAGAIN|UNBLOCKED)(?: .*)?)\r\n",
                    Pattern.DOTALL);

    private OnceErrors() {}

    /// {@return the error for a repeat if the stored reply looks like a refusal, or else null} A script can return any error, and its client
    /// would retry until it gives up.
    static @Nullable RespError ofStoredRefusal(byte[] reply) {
        if (reply.length == 0 || reply[0] != '-') {
            return null;
        }
        Matcher refusal = REFUSAL.matcher(new String(reply, StandardCharsets.ISO_8859_1));
        return refusal.matches() ? RespError.ofBytes("HASRUN " + refusal.group(1)) : null;
    }

    static RespError gone(long unixMs) {
        return RespError.of(
                "RECEIPTGONE "
                        + unixMs
                        + " This request may have run, but it is older than the receipts of this node");
    }

    static RespError ahead(long unixMs) {
        return RespError.of(
                "IDAHEAD "
                        + unixMs
                        + " The time in this id is more than "
                        + ReceiptRules.AHEAD_MS_MAX
                        + " ms ahead of the node's clock");
    }
}
