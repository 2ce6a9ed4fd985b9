// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import dev.dunlin.base.cluster.Fields;
import java.util.Comparator;
import java.util.Locale;

/// The part that a shard has in a pair of an active cluster and its standby.
///
/// ```
/// NONE ---pair---> ACTIVE ---demote---> DEMOTED ---switchover, rejoin---> STANDBY
/// NONE <---end---- ACTIVE <---undo----- DEMOTED
///                  ACTIVE <---promote, in a later generation------------- STANDBY
/// NONE ---follow--------------------------------------------------------> STANDBY
/// NONE ---its partner is active-------> FENCED ----rejoin---------------> STANDBY
/// NONE <---end------------------------- FENCED
/// ```
///
/// A shard that has missed steps may skip them. [#allows] has the exact rules, and nodes enforce them.
///
/// @param id the same in both clusters
/// @param generation rises with each promotion, and with each switchover that is undone
/// @param forced whether the generation began with a forced promotion
public record Pairing(String id, Role role, long generation, boolean forced) {
    public static final Pairing NONE = new Pairing("", Role.NONE, 0, false);

    /// A cluster that is in no pair, and refuses writes because it stands in the place of an active cluster's partner.
    public static final Pairing FENCED = new Pairing("0", Role.DEMOTED, 0, false);

    /// Within a generation a shard goes from ACTIVE through DEMOTED to STANDBY.
    public static final Comparator<Pairing> FURTHEST =
            Comparator.comparingLong(Pairing::generation).thenComparing(Pairing::role);

    /// The subcommands of STANDBY that change a role. The user of the other region may send only the first two.
    public enum Verb {
        PAIR,
        DEMOTE,
        ROLE
    }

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

    public boolean isInPair() {
        return role != Role.NONE && !equals(FENCED);
    }

    /// {@return whether a subcommand may give a shard with this role the next one} It may always be repeated.
    public boolean allows(Verb verb, Pairing next) {
        return equals(next)
                || switch (verb) {
                    case PAIR -> role == Role.NONE && next.role == Role.ACTIVE;
                    case DEMOTE ->
                            next.role == Role.DEMOTED
                                    && (role == Role.NONE
                                            || (role != Role.STANDBY
                                                    && id.equals(next.id)
                                                    && mayBecome(next)));
                    case ROLE -> mayBecome(next);
                };
    }

    private boolean mayBecome(Pairing next) {
        if (!isInPair() || next.equals(FENCED)) {
            return true;
        }
        if (next.role == Role.NONE) {
            return role == Role.ACTIVE;
        }
        if (!id.equals(next.id)) {
            return next.role == Role.STANDBY || (next.role == Role.ACTIVE && next.forced);
        }
        return (role == Role.STANDBY && next.role == Role.ACTIVE)
                ? next.generation > generation
                : next.generation >= generation;
    }

    /// {@return the subcommand for a change that needs the fewest rights}
    public Verb verbFor(Pairing next) {
        if (role == Role.NONE && next.role == Role.ACTIVE) {
            return Verb.PAIR;
        }
        return next.role == Role.DEMOTED && allows(Verb.DEMOTE, next) ? Verb.DEMOTE : Verb.ROLE;
    }

    /// A demoted cluster skips a generation, because a switchover may have given that to the other one.
    public Pairing promotedByForce() {
        return switch (role) {
            case ACTIVE -> this;
            case DEMOTED -> next(Role.ACTIVE, true).next(Role.ACTIVE, true);
            case STANDBY, NONE -> next(Role.ACTIVE, true);
        };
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
