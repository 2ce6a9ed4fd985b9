// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

/// What clients hold, by whether waiting for it helps.
///
/// @param freeingBytes what clients that were served in their turn will free without getting more first
/// @param overtakingBytes the same for [Overtakers]
/// @param messageBytes output that was not asked for. More of it may follow for ever.
/// @param unaskedBytes the beginnings of requests whose clients wait
record Holdings(long freeingBytes, long overtakingBytes, long messageBytes, long unaskedBytes) {
    /// @param smallBytes what any client may hold
    static Holdings of(Iterable<QueuePlace> places, Overtakers overtakers, long smallBytes) {
        long freeingBytes = 0;
        long overtakingBytes = 0;
        long messageBytes = 0;
        long unaskedBytes = 0;
        for (QueuePlace place : places) {
            messageBytes += place.holder().messageBytes();
            if (overtakers.contains(place)) {
                overtakingBytes += freeingBytes(place, smallBytes);
                continue;
            }
            freeingBytes += freeingBytes(place, smallBytes);
            if (place.demand() != null && place.inputBytes() == 0 && place.backlogBytes() == 0) {
                unaskedBytes += place.holder().bufferBytes();
            }
        }
        return new Holdings(freeingBytes, overtakingBytes, messageBytes, unaskedBytes);
    }

    private static long freeingBytes(QueuePlace place, long smallBytes) {
        if (place.demand() != null
                && (place.backlogBytes() > 0
                        || place.holder().stuckMs() >= QueuePlace.NOT_READING_MS_MIN)) {
            // It reads only after it has sent the rest of its pipeline.
            return 0;
        }
        long replyBytes = place.holder().unreadBytes() - place.holder().messageBytes();
        if (replyBytes > 0
                && place.holder().bufferBytes() <= smallBytes
                && place.holder().stuckMs() > DisconnectRules.STUCK_MS_MAX) {
            // It is too small to be disconnected, so waiting for it might never end.
            return 0;
        }
        boolean sends =
                place.inputBytes() > 0
                        && place.demand() == null
                        && place.holder().stuckMs() <= UnfinishedInput.IDLE_MS_MAX;
        return replyBytes + (sends ? place.inputBytes() : 0);
    }
}
