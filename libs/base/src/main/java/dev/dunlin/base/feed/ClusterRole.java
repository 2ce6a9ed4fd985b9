// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.RoleRecord;

/// The newest role that any shard of a cluster has got (ADR 71). Heartbeats carry it and nodes.conf stores it, so it outlasts the data.
///
/// It can only stop writes. No shard becomes active by it, because an emptied shard must not pass for one that has the data.
///
/// @param term rises with each change that the generation and the role do not put in order
public record ClusterRole(long term, Pairing pairing) {
    public static final ClusterRole NONE = new ClusterRole(0, Pairing.NONE);

    /// {@return the role that the bus keeps} One that this release cannot read stops writes.
    public static ClusterRole of(RoleRecord record) {
        if (record.equals(RoleRecord.NONE)) {
            return NONE;
        }
        try {
            return new ClusterRole(record.term(), Pairing.parse(record.word().replace(':', ',')));
        } catch (IllegalArgumentException _) {
            return new ClusterRole(record.term(), Pairing.FENCED);
        }
    }

    public RoleRecord record() {
        return equals(NONE)
                ? RoleRecord.NONE
                : new RoleRecord(
                        term, pairing.generation(), step(), pairing.encode().replace(',', ':'));
    }

    private int step() {
        return switch (pairing.role()) {
            case NONE -> 0;
            case ACTIVE -> 1;
            case DEMOTED -> 2;
            case STANDBY -> 3;
        };
    }

    /// {@return the newer of the two}
    ClusterRole merge(ClusterRole other) {
        return of(record().merge(other.record()));
    }

    /// {@return the role after a command has changed that of one shard}
    public ClusterRole after(Pairing before, Pairing next) {
        // A switchover that fails can resume the old cluster in the generation of its demotion.
        boolean resumes =
                pairing.role() == Pairing.Role.DEMOTED
                        && before.equals(pairing)
                        && next.role() == Pairing.Role.ACTIVE;
        boolean newTerm = resumes || !next.id().equals(pairing.id());
        return merge(new ClusterRole(newTerm ? term + 1 : term, next));
    }

    /// {@return the role, given one that a shard has in its data} That may be old, so it counts only if it is the first, or is provably newer.
    public ClusterRole seeing(Pairing shard) {
        return (equals(NONE) && !shard.equals(Pairing.NONE)) || isBehind(shard)
                ? merge(new ClusterRole(term, shard))
                : this;
    }

    /// {@return whether a shard must refuse the writes that its own role allows} It has lost its role, or has missed a change.
    public boolean overrules(Pairing shard) {
        return pairing.refusesWrites() && !shard.refusesWrites() && !isBehind(shard);
    }

    /// {@return the role that counts for the clients of a shard}
    public Pairing enforcedOn(Pairing shard) {
        return overrules(shard) ? pairing : shard;
    }

    private boolean isBehind(Pairing shard) {
        return shard.id().equals(pairing.id()) && shard.generation() > pairing.generation();
    }

    /// @throws IllegalArgumentException if it is not a text of [#encode]
    public static ClusterRole parse(String text) {
        String[] parts = Fields.split(text, ",", 2);
        return new ClusterRole(Long.parseLong(parts[0]), Pairing.parse(parts[1]));
    }

    /// {@return the text that is stored and sent}
    public String encode() {
        return term + "," + pairing.encode();
    }
}
