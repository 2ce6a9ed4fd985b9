// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.eviction;

import java.util.Locale;

/// `maxmemory-policy`: which keys may be evicted, and which of them are evicted first.
public enum EvictionPolicy {
    VOLATILE_LRU(true, Order.IDLE),
    VOLATILE_LFU(true, Order.FREQUENCY),
    VOLATILE_RANDOM(true, Order.RANDOM),
    VOLATILE_TTL(true, Order.EXPIRY),
    VOLATILE_LRM(true, Order.UNCHANGED),
    ALLKEYS_LRU(false, Order.IDLE),
    ALLKEYS_LFU(false, Order.FREQUENCY),
    ALLKEYS_RANDOM(false, Order.RANDOM),
    ALLKEYS_LRM(false, Order.UNCHANGED),
    NOEVICTION(false, Order.NONE);

    /// Which keys are evicted first.
    public enum Order {
        /// Those that were not accessed for the longest time.
        IDLE,
        /// Those that were not changed for the longest time.
        UNCHANGED,

        /// Those that are accessed least often.
        FREQUENCY,
        /// Those that expire first.
        EXPIRY,
        /// Random ones.
        RANDOM,
        /// None: keys are not evicted.
        NONE
    }

    private final boolean onlyExpiring;
    private final Order order;

    EvictionPolicy(boolean onlyExpiring, Order order) {
        this.onlyExpiring = onlyExpiring;
        this.order = order;
    }

    /// {@return the policy of this name}
    public static EvictionPolicy of(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    /// {@return whether only keys that expire are evicted}
    public boolean onlyExpiring() {
        return onlyExpiring;
    }

    public Order order() {
        return order;
    }

    /// {@return whether a node can always make room}
    public boolean evictsAnyKey() {
        return !onlyExpiring && order != Order.NONE;
    }
}
