// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.args;

import java.util.Arrays;

/// The name of a key in a database. The key need not exist.
///
/// It is comparable so that hash maps stay fast when a client chooses names with equal hashes.
// The array belongs to the record: its creator must not change it.
@SuppressWarnings("ArrayRecordComponent")
public record KeyName(int database, byte[] name) implements Comparable<KeyName> {
    @Override
    public int compareTo(KeyName other) {
        return database != other.database
                ? Integer.compare(database, other.database)
                : Arrays.compare(name, other.name);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof KeyName(int otherDatabase, byte[] otherName)
                && database == otherDatabase
                && Arrays.equals(name, otherName);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(name) * 31 + database;
    }
}
