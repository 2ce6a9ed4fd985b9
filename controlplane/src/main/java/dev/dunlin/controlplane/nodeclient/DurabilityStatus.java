// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.topology.Durability;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// What one node reports about the durability of its shard: the `durability_` lines of `INFO`.
///
/// @param syncsToDisk whether this node has `appendfsync always`
/// @param inSync whether this node, with its present data, is a member of the in-sync set
/// @param keepers the present keepers, and the next ones while they are being changed
/// @param migrations how many slot migrations of the shard are unfinished
/// @param commitMicroseconds the sum over `commitSamples`
/// @param commitP99Microseconds of the last one to two minutes; 0 without a commit
public record DurabilityStatus(
        Mode mode,
        State state,
        boolean syncsToDisk,
        boolean inSync,
        long term,
        long version,
        List<NodeId> members,
        List<NodeId> keepers,
        int copiesMin,
        long migrations,
        long lossesAccepted,
        long commitSamples,
        long commitMicroseconds,
        long commitP99Microseconds) {
    /// The status of a node that did not answer.
    public static final DurabilityStatus UNKNOWN =
            new DurabilityStatus(
                    Mode.UNKNOWN,
                    State.OK,
                    false,
                    false,
                    0,
                    0,
                    List.of(),
                    List.of(),
                    1,
                    0,
                    0,
                    0,
                    0,
                    0);

    /// Copies the lists.
    public DurabilityStatus {
        members = List.copyOf(members);
        keepers = List.copyOf(keepers);
    }

    /// The mode of the node's shard.
    public enum Mode {
        /// The node did not answer.
        UNKNOWN,
        /// Redis or Valkey, which is always async.
        UNSUPPORTED,
        ASYNC,
        SWITCHING,
        LOSSLESS
    }

    /// What a primary waits for. A replica always reports [#OK].
    public enum State {
        OK,
        /// This primary is not in the in-sync set.
        WAITING_FOR_MEMBER,
        /// This primary has no term yet.
        WAITING_FOR_KEEPERS,
        /// Fewer members than `min-copies` acknowledge writes.
        WAITING_FOR_COPIES,
        /// The append-only file of this primary cannot be written or synced.
        WAITING_FOR_DISK
    }

    /// {@return the status in a node's `INFO`}
    public static DurabilityStatus of(Map<String, String> info) {
        return new DurabilityStatus(
                switch (text(info, "mode")) {
                    case "async" -> Mode.ASYNC;
                    case "switching" -> Mode.SWITCHING;
                    case "lossless" -> Mode.LOSSLESS;
                    default -> Mode.UNSUPPORTED;
                },
                switch (text(info, "state")) {
                    case "waiting-for-member" -> State.WAITING_FOR_MEMBER;
                    case "waiting-for-keepers" -> State.WAITING_FOR_KEEPERS;
                    case "waiting-for-copies" -> State.WAITING_FOR_COPIES;
                    case "waiting-for-disk" -> State.WAITING_FOR_DISK;
                    default -> State.OK;
                },
                text(info, "strength").equals("disk"),
                number(info, "in_sync") == 1,
                number(info, "term"),
                number(info, "version"),
                ids(text(info, "members")),
                ids(text(info, "keepers") + "," + text(info, "next_keepers")),
                Math.clamp(number(info, "min_copies"), 1, Durability.COPIES_MAX),
                number(info, "migrations"),
                number(info, "losses_accepted"),
                number(info, "commit_samples"),
                number(info, "commit_microseconds"),
                number(info, "commit_p99_microseconds"));
    }

    /// {@return what `node` has reported in `snapshot`}
    public static DurabilityStatus of(ClusterSnapshot snapshot, ClusterNode node) {
        return snapshot.answerOf(node).map(answer -> of(answer.info())).orElse(UNKNOWN);
    }

    private static String text(Map<String, String> info, String name) {
        return info.getOrDefault("durability_" + name, "").strip();
    }

    private static long number(Map<String, String> info, String name) {
        String text = text(info, name);
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }

    private static List<NodeId> ids(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(NodeId::parse)
                .filter(Objects::nonNull)
                .map(Objects::requireNonNull)
                .distinct()
                .toList();
    }

    public boolean isLossless() {
        return mode == Mode.LOSSLESS;
    }

    /// {@return whether the shard is lossless or being switched, so that the nodes enforce the rules of that mode}
    public boolean hasRecord() {
        return mode == Mode.LOSSLESS || mode == Mode.SWITCHING;
    }

    /// {@return whether this node, if it is a primary, can change its shard's record}
    public boolean holdsTerm() {
        return hasRecord()
                && state != State.WAITING_FOR_MEMBER
                && state != State.WAITING_FOR_KEEPERS;
    }

    /// {@return whether the node is a member or a keeper}
    public boolean names(NodeId node) {
        return members.contains(node) || keepers.contains(node);
    }
}
