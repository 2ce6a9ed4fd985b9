// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

/// One row of the reply to STOREDCONFIG PROBE. It has no secret, because a viewer may see it.
public record ProbeResult(Kind kind, String subject, String text) {
    /// The names appear in the reply.
    public enum Kind {
        /// The node would not start.
        START_FAILS,
        /// The subject is the member that was tried.
        BUS_FAILS,
        /// The subject is the member that was tried.
        REPLICATION_FAILS,
        /// The subject is a directive that would get another value.
        SETTING_CHANGES,
        /// The subject is a user.
        LOGIN_CHANGES,
        /// The node would not let its replicas sync.
        REPLICAS_REFUSED,
        CERTIFICATE_UNFIT,
        /// The subject is an address that the node announces.
        ADDRESS_UNNAMED,
        /// No fault. The subject is the Unix time in seconds at which the first certificate expires.
        CERTIFICATE_EXPIRY
    }
}
