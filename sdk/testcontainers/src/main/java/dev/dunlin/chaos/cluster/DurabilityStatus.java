// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// What CLUSTER DURABILITY STATUS says about a node's own shard. Pure.
///
/// @param fields the lines of the reply; none if the node did not answer
public record DurabilityStatus(Map<String, String> fields) {
    /// Parses `name:value` lines.
    public static DurabilityStatus parse(String reply) {
        Map<String, String> fields = new HashMap<>();
        reply.lines()
                .map(line -> line.split(":", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> fields.put(pair[0], pair[1].strip()));
        return new DurabilityStatus(fields);
    }

    /// {@return whether the switch to lossless mode is complete}
    public boolean isLossless() {
        return field("mode").equals("lossless");
    }

    /// {@return whether the shard is lossless, and refuses writes with fewer than this many members}
    public boolean hasMinCopies(int copies) {
        return isLossless() && field("min_copies").equals(Integer.toString(copies));
    }

    /// {@return the mode in words, in lossless mode with `min-copies`}
    public String mode() {
        return isLossless() ? modeOf(field("min_copies")) : field("mode");
    }

    /// {@return what [#mode] is for a lossless shard with this `min-copies`}
    public static String modeOf(String minCopies) {
        return "lossless with min-copies " + minCopies;
    }

    /// {@return whether the node, with its present data, is a member of the in-sync set}
    public boolean isInSync() {
        return isLossless() && field("in_sync").equals("1");
    }

    /// {@return whether the node with this id is a member of the in-sync set}
    public boolean hasMember(String id) {
        return ids("members").contains(id);
    }

    /// {@return the size of the in-sync set}
    public int memberCount() {
        return ids("members").size();
    }

    /// {@return whether the node accepts writes as the only member of its in-sync set}
    public boolean isAlone() {
        return memberCount() == 1 && problem(List.of()).isEmpty();
    }

    /// {@return how many bytes of a primary's log wait for their commit}
    public long uncommittedBytes() {
        String bytes = field("uncommitted_bytes");
        return bytes.isEmpty() ? 0 : Long.parseLong(bytes);
    }

    /// {@return whether the node with this id is a member or a keeper}
    public boolean needs(String id) {
        return Stream.of("members", "keepers", "next_keepers")
                .anyMatch(name -> ids(name).contains(id));
    }

    /// {@return whether the shard has an unfinished slot migration}
    public boolean isMigrating() {
        return !List.of("", "0").contains(field("migrations"));
    }

    /// {@return why the shard has not settled; empty if it has}
    ///
    /// @param expected the ids of the nodes that must be members
    public Optional<String> problem(Collection<String> expected) {
        if (!isLossless()) {
            return Optional.of("durability_mode is '" + field("mode") + "'");
        }
        if (!field("state").equals("ok")) {
            return Optional.of("durability_state is '" + field("state") + "'");
        }
        if (!isInSync()) {
            return Optional.of("is not in the in-sync set");
        }
        if (isMigrating()) {
            return Optional.of("has an unfinished slot migration");
        }
        return expected.stream()
                .filter(id -> !hasMember(id))
                .findFirst()
                .map(id -> "its in-sync set lacks " + id);
    }

    private List<String> ids(String name) {
        return field(name).isEmpty() ? List.of() : List.of(field(name).split(",", -1));
    }

    private String field(String name) {
        return fields.getOrDefault("durability_" + name, "");
    }
}
