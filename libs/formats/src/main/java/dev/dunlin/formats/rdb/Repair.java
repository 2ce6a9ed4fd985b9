// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

/// A stored value was inconsistent, and is loaded in a corrected form.
///
/// @param what completes the sentence "the key had ..."
@SuppressWarnings("ArrayRecordComponent") // The key is only shown.
public record Repair(byte[] key, String what) {
    /// {@return the key with its unprintable bytes escaped, and what was wrong}
    public String message() {
        return "the key " + Unsupported.quoted(key) + " had " + what;
    }
}
