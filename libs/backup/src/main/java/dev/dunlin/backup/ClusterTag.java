// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.HostPort;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The identity of the cluster that a backup is from or goes to, if it has one (ADR 70).
///
/// Both texts are empty for a single server, for Redis and in older backups. Whatever is no valid id or name becomes empty too, so they
/// are safe to print.
public record ClusterTag(String id, String name) {
    public static final ClusterTag NONE = new ClusterTag("", "");

    public ClusterTag {
        Optional<ClusterIdentity> valid = ClusterIdentity.parse(id, name);
        id = valid.map(ClusterIdentity::id).orElse("");
        name = valid.map(ClusterIdentity::name).orElse("");
    }

    /// {@return what the first member with an identity names}
    public static ClusterTag of(Servers servers) throws IOException {
        return of(servers, servers.members());
    }

    /// {@return the same for the seeds} It does not wait for a replica that is frozen or out of reach.
    public static ClusterTag ofSeeds(Servers servers, Progress progress) throws IOException {
        return servers.withRetries(
                progress,
                () ->
                        of(
                                servers,
                                Stream.concat(
                                                Stream.of(servers.findMember()),
                                                servers.seeds().stream())
                                        .distinct()
                                        .toList()));
    }

    /// {@return the same for these members} It throws only if none of them answers.
    static ClusterTag of(Servers servers, List<HostPort> members) throws IOException {
        int failures = 0;
        for (HostPort member : members) {
            try {
                ClusterTag tag = servers.ask(member, ClusterTag::read);
                if (tag.isKnown()) {
                    return tag;
                }
            } catch (IOException e) {
                if (++failures == members.size()) {
                    throw e;
                }
            }
        }
        return NONE;
    }

    /// {@return the identity that one node names}
    public static ClusterTag read(Link link) throws IOException {
        return Servers.identity(link)
                .map(found -> new ClusterTag(found.id(), found.name()))
                .orElse(NONE);
    }

    /// {@return the end of a warning, if data of this cluster is not known to be that of `target`} Data without an identity may be of any cluster.
    public Optional<String> mismatch(ClusterTag target) {
        if (!isKnown() || id.equals(target.id)) {
            return Optional.empty();
        }
        return Optional.of(
                target.isKnown()
                        ? "is of another cluster, " + label() + "; this one is " + target.label()
                        : "is of the cluster "
                                + label()
                                + "; the target has no id, and may be another one");
    }

    public boolean isKnown() {
        return !id.isEmpty();
    }

    /// {@return as [ClusterIdentity#label]; empty without an identity}
    public String label() {
        return isKnown() ? new ClusterIdentity(id, name).label() : "";
    }
}
