// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;

/// Repeats a reply for a client that may use the other version of RESP.
///
/// Thread: stateless.
public final class StoredReply {
    private StoredReply() {}

    /// Writes a reply of which only the nulls depend on the version; see [ReplyWriter#versionedParts].
    public static void write(byte[] stored, ReplyWriter reply) {
        int copied = 0;
        for (int at = 0; at < stored.length; ) {
            int next = at;
            while (stored[next++] != '\n') {
                // Only a bulk string can contain a line break.
            }
            boolean isNull2 = (stored[at] == '$' || stored[at] == '*') && stored[at + 1] == '-';
            if (reply.resp3() ? isNull2 : stored[at] == '_') {
                reply.raw(Arrays.copyOfRange(stored, copied, at));
                reply.nil();
                copied = next;
            } else if (stored[at] == '$' && !isNull2) {
                next += Integer.parseInt(new String(stored, at + 1, next - at - 3, US_ASCII)) + 2;
            }
            at = next;
        }
        reply.raw(Arrays.copyOfRange(stored, copied, stored.length));
    }
}
