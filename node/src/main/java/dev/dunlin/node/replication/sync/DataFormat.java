// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import java.util.Locale;

/// For which servers a data set is written. The formats differ in hashes whose fields expire: Redis and Valkey have a type of
/// their own for them, which the other cannot read. Dunlin reads all formats.
public enum DataFormat {
    /// All servers since Redis 7.0. It has no field TTLs, so data that has some is written like this only with `rdb-format common`.
    COMMON,
    /// Redis since 7.4.
    REDIS,
    /// Redis since 8.8. It is the only format with arrays, idempotent ids and released entries, so data that has some is always written like this.
    REDIS_8_8,
    /// Valkey since 9.0.
    VALKEY;

    /// {@return the format with this name, in lower case as `rdb-format` has it}
    public static DataFormat of(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_').replace('.', '_'));
    }
}
