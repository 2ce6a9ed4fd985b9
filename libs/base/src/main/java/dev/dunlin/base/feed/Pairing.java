// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import java.util.Locale;

/// The part that a shard has in a pair of an active cluster and its standby.
///
/// @param id the same in both clusters
/// @param generation rises with each promotion, and with each switchover that is undone
/// @param forced whether the generation began with a forced promotion
public record Pairing(String id, Role role, long generation, boolean forced) {
    public static final Pairing NONE = new Pairing("", Role.NONE, 0, false);

    /// Only [#NONE] and [#ACTIVE] accept writes.
    public enum Role {
        NONE,
        ACTIVE,
        /// It was active, and does not follow the other cluster yet.
        DEMOTED,
        STANDBY;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Pairing {
        if (!id.matches("[0-9a-z]{0,40}")
                || id.isEmpty() != (role == Role.NONE)
                || generation < 0) {
            throw new IllegalArgumentException("not a pairing");
        }
    }

    public boolean refusesWrites() {
        return role == Role.DEMOTED || role == Role.STANDBY;
    }

    /// {@return another role in the same generation}
    public Pairing as(Role other) {
        return new Pairing(id, other, generation, forced);
    }

    /// {@return a role in the next generation}
    public Pairing next(Role other, boolean byForce) {
        return new Pairing(id, other, generation + 1, byForce);
    }

    public static Pairing parse(String text) {
        String[] parts = Fields.split(text, ",", 4);
        return new Pairing(
                parts[0],
                Role.valueOf(parts[1].toUpperCase(Locale.ROOT)),
                Long.parseLong(parts[2]),
                Boolean.parseBoolean(parts[3]));
    }

    /// {@return the text that is stored and sent}
    public String encode() {
        return id + "," + role.word() + "," + generation + "," + forced;
    }

    @Override
    public String toString() {
        return encode();
    }
}
