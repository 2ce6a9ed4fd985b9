// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import dev.dunlin.clusterbus.model.Member;
import org.jspecify.annotations.Nullable;

/// Who a replica is in lossless mode. It says so before PSYNC and in every acknowledgement (ADR 37).
///
/// @param term that of the newest record on its disk, which names the receiver as the primary
public record ReplicaIdentity(Member member, long term) {
    /// The option of REPLCONF that carries an identity.
    public static final String OPTION = "dunlin-member";

    /// In REPLCONF ACK, the option after [#OPTION]: the offset that the replica acknowledges as a member.
    public static final String OFFSET_OPTION = "dunlin-offset";

    /// {@return the identity in a text like that of [#toString], or null when it is not one}
    public static @Nullable ReplicaIdentity parse(String text) {
        int colon = text.lastIndexOf(':');
        try {
            return colon < 0
                    ? null
                    : new ReplicaIdentity(
                            Member.parse(text.substring(0, colon)),
                            Long.parseLong(text.substring(colon + 1)));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    @Override
    public String toString() {
        return member + ":" + term;
    }
}
