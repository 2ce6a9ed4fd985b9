// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What a Dunlin node offers to clients besides its ordinary port (ADR 45). It is announced on the bus and not stored.
/// A port of 0 means that the node has none.
///
/// @param offer null without a primary port
/// @param standalone where it is a standalone server in its real role (ADR 45); open only with an `offer`
/// @param external where clients outside the cluster's network reach the node; null if it announces no such address
/// @param relayKey random for each start of the node; a relay proves with it that it is a member. It must not reach a log or a reply
public record ClientEndpoints(
        PortPair primary,
        PortPair sentinel,
        @Nullable ReplicaOffer offer,
        PortPair standalone,
        @Nullable ExternalAddress external,
        UUID relayKey) {
    public static final ClientEndpoints NONE =
            new ClientEndpoints(
                    PortPair.NONE, PortPair.NONE, null, PortPair.NONE, null, new UUID(0, 0));

    /// The plain port and the TLS port of one service.
    public record PortPair(int plain, int tls) {
        public static final PortPair NONE = new PortPair(0, 0);

        public boolean isOpen() {
            return plain != 0 || tls != 0;
        }

        /// {@return the TLS or the plain port, or 0}
        public int of(boolean encrypted) {
            return encrypted ? tls : plain;
        }

        /// {@return the TLS or the plain port, or else the other one}
        public int preferring(boolean encrypted) {
            return of(encrypted) != 0 ? of(encrypted) : of(!encrypted);
        }
    }

    public ReplicaOffer offerOrUsual() {
        return offer == null ? ReplicaOffer.USUAL : offer;
    }

    @Override
    public String toString() {
        return "primary="
                + primary
                + " sentinel="
                + sentinel
                + " offer="
                + offer
                + " standalone="
                + standalone
                + " external="
                + external;
    }

    /// Written by hand, because periodic work calls it (ADR 6).
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClientEndpoints that
                && relayKey.equals(that.relayKey)
                && primary.plain == that.primary.plain
                && primary.tls == that.primary.tls
                && sentinel.plain == that.sentinel.plain
                && sentinel.tls == that.sentinel.tls
                && standalone.plain == that.standalone.plain
                && standalone.tls == that.standalone.tls
                && Objects.equals(offer, that.offer)
                && Objects.equals(external, that.external);
    }

    @Override
    public int hashCode() {
        return Objects.hash(primary, sentinel, offer, standalone, external, relayKey);
    }
}
