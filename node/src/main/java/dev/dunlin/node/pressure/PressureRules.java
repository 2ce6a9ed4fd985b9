// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

/// Says up to which mark each kind of demand may fill the room for client buffers.
///
/// ```
/// all clients take   0 ......... 1/2 .......... 3/4 ... 13/16 ... 7/8 .......... the room ... slack
/// may still grow     pipelines    | long demands | medium | (a gap) | the reserve | short replies
/// ```
///
/// A script or transaction starts only while the reserve is free, and the gap keeps it free for them when replies fill the rest.
///
/// @param roomBytes what all clients may take now
/// @param roomBytesMax what they could take after the log and snapshots have returned what they have borrowed
/// @param excessBytes how far they may exceed the room before subscribers and stuck clients are disconnected
/// @param slackBytes what the process really has free beyond that. Only above it are clients disconnected that make progress.
/// @param takenBytes what they take
public record PressureRules(
        long roomBytes, long roomBytesMax, long excessBytes, long slackBytes, long takenBytes) {
    /// Replies up to this size do not wait behind longer ones.
    public static final int SHORT_BYTES_MAX = 64 * 1024;

    /// Enough for usual requests and for the first commands of a transaction.
    private static final int UNASKED_BYTES_MIN = 2 * 1024;

    /// {@return the longest reply in a room of this size} It leaves the reserve.
    public static long replyBytesMax(long roomBytes) {
        return roomBytes - roomBytes / 8;
    }

    /// {@return how much input, and how many unread replies, each client may have without waiting} For all clients together, each
    /// is an eighth of the room.
    public static long unaskedBytes(long roomBytes, int clients) {
        return Math.clamp(roomBytes / 8 / Math.max(1, clients), UNASKED_BYTES_MIN, SHORT_BYTES_MAX);
    }

    /// {@return what is kept free for the reply of a script or transaction} It shrinks only when clients have lost half of their room.
    public long reserveBytes() {
        return Math.min(roomBytesMax / 8, roomBytes / 4);
    }

    /// {@return whether clients with unread replies must read them before their next command runs}
    public boolean isShort(long moreBytes) {
        return takenBytes + moreBytes > roomBytes / 2;
    }

    /// {@return whether so little may overtake longer demands} At least four of them fit into [#overtakingBytesMax].
    boolean isMedium(long bytes) {
        return bytes <= Math.max(SHORT_BYTES_MAX, roomBytes / 64);
    }

    /// {@return what medium demands may hold together that have overtaken others} Scripts may add as much again.
    long overtakingBytesMax() {
        return reserveBytes() / 2;
    }

    /// {@return what all unfinished input but the largest may take} The rest of the room lets that one finish.
    long inputBytesMax() {
        return roomBytes / 4;
    }

    /// {@return an amount that is not worth waiting for}
    long negligibleBytes() {
        return roomBytes / 32;
    }

    boolean admitsLong(long bytes) {
        return takenBytes + bytes <= roomBytes - 2 * reserveBytes();
    }

    boolean admitsMedium(long bytes) {
        return takenBytes + bytes <= roomBytes - reserveBytes() - reserveBytes() / 2;
    }

    boolean hasReserve(long bytes) {
        return takenBytes + bytes <= roomBytes - reserveBytes();
    }

    long limitBytes() {
        return roomBytes + excessBytes;
    }

    public long hardLimitBytes() {
        return limitBytes() + slackBytes;
    }

    /// {@return what the copies of a transaction may take when nothing else can go on} They replace its queued commands at once, so
    /// they need no margin for further growth.
    long momentaryBytes() {
        long bytes = hardLimitBytes() - takenBytes;
        return slackBytes > 0 ? bytes + Math.max(0, bytes) + excessBytes : bytes;
    }

    /// The room shrinks when data, the log or socket buffers grow. Short commands go on then, until memory really runs out.
    boolean admitsShort(long bytes) {
        return takenBytes + bytes <= roomBytes + shortExcessBytes();
    }

    /// {@return how far short commands may exceed the room}
    long shortExcessBytes() {
        return Math.max(excessBytes / 2, slackBytes);
    }

    /// For a short reply above [#unaskedBytes]. There are so many clients that such replies could fill the reserve.
    boolean admitsShortOfMany(long bytes) {
        return hasReserve(bytes + reserveBytes() / 4);
    }

    boolean fitsWithSlack(long bytes) {
        return takenBytes + bytes <= roomBytes + slackBytes;
    }

    /// {@return whether a client that takes so much has the room almost to itself}
    boolean isAlone(long ownBytes) {
        return takenBytes - ownBytes <= roomBytes / 16;
    }

    /// {@return by how much the room may grow when buffers of this size are freed} Free space between them counts as used.
    long overheadBytesMax(long bufferBytes) {
        return Math.min(bufferBytes, roomBytesMax - roomBytes);
    }

    boolean hasAllOfItsRoom() {
        return roomBytes >= roomBytesMax - negligibleBytes() / 4;
    }

    /// {@return whether waiting for the log, snapshots and other nodes would gain little}
    boolean hasMostOfItsRoom() {
        return roomBytes >= roomBytesMax / 4 * 3;
    }
}
