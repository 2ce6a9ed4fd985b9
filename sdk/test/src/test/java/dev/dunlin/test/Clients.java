// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import redis.clients.jedis.Jedis;

/// Clients that are patient enough for a busy machine.
final class Clients {
    private Clients() {}

    static Jedis of(Dunlin dunlin) {
        return of(dunlin.nodes().getFirst());
    }

    static Jedis of(DunlinNode node) {
        return new Jedis(node.uri(), Waits.PATIENCE_MS);
    }
}
