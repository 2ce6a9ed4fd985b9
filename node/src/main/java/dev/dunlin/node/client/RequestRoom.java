// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

/// Decides how large the buffer of a request becomes that does not fit any more.
final class RequestRoom {
    /// A buffer that is at least so much of the whole request is the last but one.
    private static final int LAST_COPY_SHARE = 4;

    /// So much of a long request is added for what arrives with its end, such as options, which is not worth another copy.
    private static final int SPARE_SHARE = 64;

    private RequestRoom() {}

    /// {@return the new size: twice what is there, so that a long request is not copied too often, but no more than it needs}
    ///
    /// A client that announces a long value gets memory only about as fast as it sends.
    ///
    /// @param bytesThere what has arrived so far
    /// @param bytesNeeded where the argument that is arriving ends, or 0 if that is not known
    static long bytes(int bytesThere, long bytesNeeded) {
        // When the argument ends soon, others may follow: then its end says little about that of
        // the request.
        boolean endsLater = bytesNeeded - bytesThere > bytesThere / 4;
        boolean nearlyThere = bytesNeeded <= (long) LAST_COPY_SHARE * bytesThere;
        return Math.min(
                Integer.MAX_VALUE,
                endsLater && nearlyThere
                        ? bytesNeeded + bytesNeeded / SPARE_SHARE
                        : 2L * bytesThere);
    }

    /// {@return a size that holds the argument that is arriving, so that it needs no further memory}
    static long wholeBytes(int bytesThere, long bytesNeeded) {
        return Math.max(
                bytes(bytesThere, bytesNeeded),
                Math.min(Integer.MAX_VALUE, bytesNeeded + bytesNeeded / SPARE_SHARE));
    }
}
