// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import java.util.List;
import java.util.Locale;

/// The name of something that a node keeps through a restart.
public record Item(Kind kind, String name) {
    /// The mode of a node's shard.
    public static final Item DURABILITY = new Item(Kind.DURABILITY, "");

    /// The passwords that faults give to users.
    public static final List<String> PASSWORDS = List.of("first-password", "second-password");

    public enum Kind {
        KEY,
        FUNCTION,
        /// The rules of a user.
        USER,
        /// Those of [Item#PASSWORDS] with which a user can log in.
        LOGIN,
        SETTING,
        DURABILITY
    }

    @Override
    public String toString() {
        return (kind.name().toLowerCase(Locale.ROOT) + " " + name).strip();
    }
}
