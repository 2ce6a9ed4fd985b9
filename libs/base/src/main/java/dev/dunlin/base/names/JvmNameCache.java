// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.names;

import java.security.Security;

/// The JVM keeps an address for 30 seconds and a failure for ten, whatever the record's TTL is. A server that has moved would stay
/// unreachable for that long, so caching is left to the machine's resolver, as in Redis.
public final class JvmNameCache {
    private static final String TTL = "networkaddress.cache.ttl";

    private JvmNameCache() {}

    /// A program calls this first, because the JVM reads these settings only once.
    public static void turnOff() {
        Security.setProperty(TTL, "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        // gRPC has a cache of its own.
        System.setProperty(TTL, "0");
    }
}
