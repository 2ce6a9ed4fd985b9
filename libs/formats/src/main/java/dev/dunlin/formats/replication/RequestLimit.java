// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.replication;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.List;

/// The largest request that a server takes. It closes the connection of a client that sends more. So a migration, a restore,
/// an import and a standby's follower ask their target first (ADR 5).
///
/// @param bytes the server's answer to [#probe]; 0 if it has refused that, as Redis and Valkey do
public record RequestLimit(long bytes) {
    /// It allows everything.
    public static final RequestLimit UNKNOWN = new RequestLimit(0);

    /// The lowest `client-query-buffer-limit`. What this allows needs no probe.
    public static final RequestLimit LOWEST = new RequestLimit(1 << 20);

    /// The length and the line ends of one word.
    public static final int WORD_OVERHEAD_BYTES = 16;

    /// Room for the short words that a sender puts around what it has measured.
    private static final int MARGIN_BYTES = 1024;

    /// {@return the command that asks a server for its limit} It changes nothing.
    ///
    /// @param restore RESTORE or RESTORE-ASKING
    /// @param key any key
    public static List<byte[]> probe(byte[] restore, byte[] key) {
        return List.of(restore, key, word("0"), word(""), word("SLICE"), word("PROBE"));
    }

    private static byte[] word(String text) {
        return text.getBytes(US_ASCII);
    }

    /// {@return at most how long these words are in a request}
    public static long bytesOf(List<byte[]> words) {
        long sum = 0;
        for (byte[] word : words) {
            sum += (long) WORD_OVERHEAD_BYTES + word.length;
        }
        return sum;
    }

    public boolean isKnown() {
        return bytes > 0;
    }

    public boolean allows(long requestBytes) {
        return !isKnown() || requestBytes + MARGIN_BYTES <= bytes;
    }

    /// {@return whether a full node still has memory for a transaction of this size} Its clients may take at least twice its largest
    /// request. `client-query-buffer-limit` applies to a transaction too, and may be lower.
    public boolean allowsTransaction(long transactionBytes) {
        return allows(transactionBytes / 2);
    }

    /// {@return what is left if a request has so many other bytes} It is at least seven eighths of this limit.
    public RequestLimit less(long otherBytes) {
        return new RequestLimit(bytes - Math.min(bytes / 8, otherBytes));
    }

    /// {@return what an operator can do about a request that this limit does not allow}
    public String advice() {
        return "raise the memory limit (DUNLIN_DIRECT, if set) and client-query-buffer-limit of the target, which takes "
                + bytes
                + " bytes at once";
    }
}
