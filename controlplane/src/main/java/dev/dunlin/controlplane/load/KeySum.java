// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

/// A number of keys and their memory.
///
/// @param estimated whether keys may be missing from it, or belong to another sum
public record KeySum(long keys, long bytes, boolean estimated) {
    static final KeySum NONE = new KeySum(0, 0, false);

    static KeySum ofKey(long bytes) {
        return new KeySum(1, bytes, false);
    }

    KeySum plus(KeySum other) {
        return new KeySum(keys + other.keys, bytes + other.bytes, estimated || other.estimated);
    }

    KeySum minus(KeySum other) {
        return new KeySum(keys - other.keys, bytes - other.bytes, estimated || other.estimated);
    }
}
