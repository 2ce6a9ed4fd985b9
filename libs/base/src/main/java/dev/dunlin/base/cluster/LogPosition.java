// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

/// A place in a replication log.
///
/// @param history the replication id
public record LogPosition(String history, long offset) {
    public static LogPosition parse(String text) {
        String[] parts = Fields.split(text, "@", 2);
        return new LogPosition(parts[0], Long.parseLong(parts[1]));
    }

    /// {@return the text that is stored and sent}
    public String encode() {
        return history + "@" + offset;
    }

    @Override
    public String toString() {
        return encode();
    }
}
