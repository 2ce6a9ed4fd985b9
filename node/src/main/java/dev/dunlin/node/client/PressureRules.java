// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.resp.ReplyWriter;

/// Decides which clients get memory when it is short. Those that cause the shortage wait first.
///
/// ```
/// all clients take   0 ......... 1/2 ............ 7/8 ......... 15/16 ..... the whole room
/// served             everyone     | long, in order | only medium  | only short replies
/// ```
///
/// @param roomBytes what all clients may take now
/// @param takenBytes what they take
record PressureRules(long roomBytes, long takenBytes) {
    private static final int MEDIUM_PART = 64;

    /// What a client asks for.
    enum Demand {
        /// A small part of the room.
        MEDIUM,
        /// A larger part. Such clients are served in the order in which they began to wait.
        LONG,
        /// Anything, while earlier replies to this client are unread.
        FURTHER
    }

    /// {@return the longest reply in a room of this size}
    static long replyBytesMax(long roomBytes) {
        return roomBytes - roomBytes / 8;
    }

    /// @param unreadBytes replies of earlier batches that the client has not read
    /// @param batchBytes replies to earlier commands of the same batch
    Demand demand(long bytes, long unreadBytes, long batchBytes) {
        long mediumBytesMax = Math.max(ReplyWriter.SHORT_BYTES_MAX, roomBytes / MEDIUM_PART);
        if (unreadBytes > ReplyWriter.SHORT_BYTES_MAX || batchBytes > mediumBytesMax) {
            return Demand.FURTHER;
        }
        return bytes <= mediumBytesMax ? Demand.MEDIUM : Demand.LONG;
    }

    boolean isShort(long moreBytes) {
        return takenBytes + moreBytes > roomBytes / 2;
    }

    /// {@return whether only one long transaction may queue more commands} That one needs three times its size when it runs.
    ///
    /// @param queuedBytes what all transactions take
    static boolean transactionsTakeTurns(long roomBytes, long queuedBytes) {
        return queuedBytes > roomBytes / 8;
    }

    /// {@return whether waiting for other clients would gain a reply little room}
    boolean isNearlyEmpty() {
        return takenBytes <= roomBytes / 16;
    }

    /// {@return whether there would be room after all other clients have finished} If not, they need not wait for this demand.
    boolean fitsAlone(long bytes) {
        return bytes <= replyBytesMax(roomBytes);
    }

    /// {@return the room to wait for, after a try with room for `bytes` has failed} Buffers are rounded up, so a reply can lack room
    /// although its length would fit.
    static long afterFailedTry(long bytes) {
        return bytes + bytes / 8;
    }

    /// @param behindOthers whether a client with a long demand has waited longer
    boolean admits(Demand demand, long bytes, boolean behindOthers) {
        return switch (demand) {
            case MEDIUM -> takenBytes + bytes <= roomBytes - roomBytes / 16;
            case LONG -> !behindOthers && takenBytes + bytes <= replyBytesMax(roomBytes);
            case FURTHER -> !behindOthers && !isShort(bytes);
        };
    }

    /// {@return how much must be free before a command is tried again} A reply's length is known only when it is complete. So each
    /// try gets twice the room of the one before, and the failed tries together cost no more than the last.
    ///
    /// @param knownBytes what the reply takes at least
    /// @param recentBytes the length of the last long reply, because clients that wait together usually ask for the same
    long expectedBytes(long knownBytes, long recentBytes) {
        long guess = Math.min(Math.max(2 * knownBytes, recentBytes), roomBytes / 4 * 3);
        return Math.max(knownBytes, guess);
    }
}
