// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import java.util.List;

/// What a command does with one of its arguments, and so what a user must be allowed.
public enum Need {
    /// A key whose value is neither shown nor changed, as with EXISTS: any permission for it will do.
    KEY(false, false),
    READ(true, false),
    WRITE(false, true),
    READ_AND_WRITE(true, true),
    CHANNEL(false, false),
    /// A pattern of channels, which must be one of the user's, letter by letter.
    CHANNEL_PATTERN(false, false);

    final boolean reads;
    final boolean writes;

    Need(boolean reads, boolean writes) {
        this.reads = reads;
        this.writes = writes;
    }

    /// {@return what a key with these flags of a key specification needs}
    public static Need ofKey(List<String> flags) {
        return ofKey(
                flags.contains("access"),
                flags.contains("insert") || flags.contains("update") || flags.contains("delete"));
    }

    static Need ofKey(boolean reads, boolean writes) {
        if (reads) {
            return writes ? READ_AND_WRITE : READ;
        }
        return writes ? WRITE : KEY;
    }

    boolean includes(Need other) {
        return (reads || !other.reads) && (writes || !other.writes);
    }
}
