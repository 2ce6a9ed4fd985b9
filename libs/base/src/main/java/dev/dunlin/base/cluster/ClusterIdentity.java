// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// What tells a cluster from all others (ADR 70). Only the id does so: the name is for people, and can change.
///
/// @param id forty characters out of `0-9a-z`
/// @param name empty if it has none
public record ClusterIdentity(String id, String name) {
    /// The fields of `CLUSTER INFO`.
    public static final String ID_FIELD = "cluster_id";

    public static final String NAME_FIELD = "cluster_name";

    /// No such name needs quoting in nodes.conf, in a reply, in a shell or in a page.
    public static final String NAME_RULE =
            "a cluster name has 1 to 63 ASCII letters, digits, dots, hyphens and underscores, and begins with a letter or digit";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    /// Throws `IllegalArgumentException` for an invalid id or name; use [#parse] for input from outside.
    public ClusterIdentity {
        if (!Ids.valid(id) || !validName(name)) {
            throw new IllegalArgumentException("not the identity of a cluster: " + id + " " + name);
        }
    }

    /// {@return whether `name` is empty, or follows [#NAME_RULE]}
    public static boolean validName(String name) {
        return name.isEmpty() || NAME.matcher(name).matches();
    }

    /// {@return the identity; empty if `id` is no id} An invalid name is left out.
    public static Optional<ClusterIdentity> parse(String id, String name) {
        return Ids.valid(id)
                ? Optional.of(new ClusterIdentity(id, validName(name) ? name : ""))
                : Optional.empty();
    }

    /// {@return the identity in a node's `CLUSTER INFO`; empty for a blank node and another server}
    public static Optional<ClusterIdentity> of(Map<String, String> clusterInfo) {
        return parse(
                clusterInfo.getOrDefault(ID_FIELD, "").strip(),
                clusterInfo.getOrDefault(NAME_FIELD, "").strip());
    }

    public boolean isSameCluster(ClusterIdentity other) {
        return id.equals(other.id);
    }

    /// {@return the name and the beginning of the id, such as `shop (3f9a1c2e)`}
    public String label() {
        String shortId = id.substring(0, 8);
        return name.isEmpty() ? shortId : name + " (" + shortId + ")";
    }
}
