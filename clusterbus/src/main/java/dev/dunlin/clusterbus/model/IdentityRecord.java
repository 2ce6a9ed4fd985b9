// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.RoleRecord;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The identity of a cluster, with the times that decide between two of them (ADR 70).
///
/// On the bus and in nodes.conf it is one word: `id,createdMs,namedMs,name[,role]`. A later release may add fields, and an earlier one
/// drops the role.
///
/// @param createdMs Unix time at which the id was drawn
/// @param namedMs rises with each change of the name; 0 if it never had one
/// @param role in a pair of clusters. It has an order of its own
public record IdentityRecord(
        ClusterIdentity identity, long createdMs, long namedMs, RoleRecord role) {
    private static final Pattern TEXT =
            Pattern.compile("([^,]*),(\\d{1,18}),(\\d{1,18}),([^,]*)(?:,([^,]*).*)?");

    /// The record of a cluster that has never been in a pair.
    public IdentityRecord(ClusterIdentity identity, long createdMs, long namedMs) {
        this(identity, createdMs, namedMs, RoleRecord.NONE);
    }

    /// {@return the record, or null when `text` is none}
    public static @Nullable IdentityRecord parse(String text) {
        Matcher fields = TEXT.matcher(text);
        if (!fields.matches()) {
            return null;
        }
        RoleRecord role =
                Optional.ofNullable(fields.group(5))
                        .flatMap(RoleRecord::parse)
                        .orElse(RoleRecord.NONE);
        return ClusterIdentity.parse(fields.group(1), fields.group(4))
                .map(identity ->
                        new IdentityRecord(
                                identity,
                                Long.parseLong(fields.group(2)),
                                Long.parseLong(fields.group(3)),
                                role))
                .orElse(null);
    }

    /// {@return whether this one replaces `other`: it has the older id, or the same id and the newer name}
    public boolean outranks(IdentityRecord other) {
        if (!identity.isSameCluster(other.identity)) {
            return createdMs != other.createdMs
                    ? createdMs < other.createdMs
                    : identity.id().compareTo(other.identity.id()) < 0;
        }
        return namedMs != other.namedMs
                ? namedMs > other.namedMs
                : identity.name().compareTo(other.identity.name()) > 0;
    }

    /// {@return the record with another name} It outranks this one, also if the clock is behind.
    public IdentityRecord named(String name, long nowMs) {
        return new IdentityRecord(
                new ClusterIdentity(identity.id(), name),
                createdMs,
                Math.max(nowMs, namedMs + 1),
                role);
    }

    /// {@return the record with the newer of its role and the other one}
    public IdentityRecord merging(RoleRecord other) {
        return new IdentityRecord(identity, createdMs, namedMs, role.merge(other));
    }

    public String text() {
        return identity.id()
                + ","
                + createdMs
                + ","
                + namedMs
                + ","
                + identity.name()
                + (role.equals(RoleRecord.NONE) ? "" : "," + role.text());
    }
}
