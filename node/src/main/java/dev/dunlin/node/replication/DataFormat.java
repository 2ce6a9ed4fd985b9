// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

import java.util.Locale;

/// For which servers a data set is written. The formats differ in hashes whose fields expire: Redis and Valkey have a type of
/// their own for them, which the other cannot read. Dunlin reads all formats.
public enum DataFormat {
    /// All servers since Redis 7.0. It has no field TTLs, so data that has some is written like this only with `rdb-format common`.
    COMMON,
    /// Redis since 7.4.
    REDIS,
    /// Valkey since 9.0.
    VALKEY;

    /// {@return the format with this name, in lower case as `rdb-format` has it}
    public static DataFormat of(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }
}
