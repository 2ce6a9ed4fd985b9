// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale;

import java.util.Locale;

/// One of the ways in which a scenario runs.
///
/// @param size the share of the full size
record Variant(Server server, Durability durability, double size) {
    enum Server {
        DUNLIN,
        REDIS
    }

    enum Durability {
        ASYNC,
        LOSSLESS
    }

    /// {@return such as `dunlin async 0.1`}
    String label() {
        return deployment() + " " + size;
    }

    /// {@return such as `dunlin async`}
    String deployment() {
        return (server + " " + durability).toLowerCase(Locale.ROOT);
    }
}
