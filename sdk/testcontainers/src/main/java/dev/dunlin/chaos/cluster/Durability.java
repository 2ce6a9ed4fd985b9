// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.util.Locale;

/// The mode that a cluster runs in, and whether it may lose acknowledged writes.
public enum Durability {
    /// Asynchronous replication. A replaced primary may lose what it has not replicated.
    ASYNC,
    /// Every shard is in lossless mode. No loss is allowed.
    LOSSLESS,
    /// Asynchronous replication, checked like lossless mode.
    ASYNC_STRICT,
    /// As [#ASYNC_STRICT], but an operation counts as acknowledged only when WAIT has confirmed it on a replica.
    ASYNC_WAIT;

    /// {@return whether no loss is allowed}
    public boolean isStrict() {
        return this != ASYNC;
    }

    /// {@return the mode that the given server runs in} The control group has no lossless mode, so it uses WAIT.
    public Durability on(ServerKind kind) {
        boolean control = kind == ServerKind.REDIS || kind == ServerKind.CONTROL;
        return this == LOSSLESS && control ? ASYNC_WAIT : this;
    }

    /// {@return its name on the command line and in reports}
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
