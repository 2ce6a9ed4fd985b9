// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.controlplane.nodeclient.DirectiveSource;
import dev.dunlin.controlplane.topology.Durability;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The durability of a new cluster, and what its stored configuration needs for that (ADR 129).
///
/// Pure.
///
/// @param directives to be stored
/// @param warnings why the cluster is async although nobody has asked for that
public record DurabilityChoice(
        Durability durability,
        Map<String, String> directives,
        Map<Declaration, Boolean> declarations,
        List<Advice> warnings) {
    private static final String ALWAYS = "always";

    /// What the operator has said.
    ///
    /// @param asked null for the default
    /// @param keepsDirectives whether the nodes' own `appendonly` and `appendfsync` were chosen for this cluster. Those of a redis.conf are
    ///     often just left over
    public record Request(@Nullable Durability asked, boolean keepsDirectives) {}

    /// @param shardSize the number of nodes in the smallest shard
    public static DurabilityChoice of(Request request, List<NodeProbe> nodes, int shardSize)
            throws Refused {
        Durability asked = request.asked();
        if (asked != null && !asked.lossless()) {
            return async(true, List.of());
        }
        Optional<Refused> obstacle = obstacle(nodes, request.keepsDirectives());
        if (asked == null) {
            Optional<String> why =
                    unsuitable(nodes.stream().map(NodeProbe::info).toList(), shardSize)
                            .or(() -> obstacle.map(Refused::text));
            if (why.isPresent()) {
                return asyncBecause(why.get());
            }
        } else if (obstacle.isPresent()) {
            throw obstacle.get();
        }
        return lossless(request, nodes, shardSize);
    }

    /// {@return the choice for a cluster that is known to be lossless}
    public static DurabilityChoice lossless(Request request, List<NodeProbe> nodes, int shardSize) {
        Durability asked = request.asked();
        boolean chosen = asked != null && asked.hasChosenCopies();
        int copies =
                asked != null && chosen ? asked.copiesMin() : Durability.defaultCopies(shardSize);
        return new DurabilityChoice(
                new Durability(true, copies),
                Map.of(
                        DirectiveSource.APPEND_ONLY,
                        "yes",
                        DirectiveSource.APPEND_FSYNC,
                        request.keepsDirectives() ? givenFsync(nodes) : ALWAYS),
                Map.of(
                        Declaration.ASYNC_CHOSEN,
                        false,
                        Declaration.DEFAULT_COPIES,
                        !chosen && copies > 1),
                List.of());
    }

    /// {@return the choice for a cluster in which nothing can be stored} Lossless mode then depends on the nodes' own files.
    public DurabilityChoice unstored(Request request, List<NodeProbe> nodes, String cause)
            throws Refused {
        if (nodes.stream().allMatch(this::startsWithDirectives)) {
            return this;
        }
        Refused refused =
                SwitchDurability.impossible(
                        "appendonly and appendfsync cannot be stored: " + cause,
                        "give the user +storedconfig, or start every node with appendonly yes and appendfsync always");
        if (request.asked() != null) {
            throw refused;
        }
        return asyncBecause(refused.text());
    }

    /// {@return whether none of these nodes has the directives stored, and one would not start with them}
    public boolean isMissingOn(List<NodeProbe> nodes) {
        return !nodes.stream().allMatch(this::startsWithDirectives)
                && nodes.stream()
                        .allMatch(node ->
                                DirectiveSource.of(node.info(), DirectiveSource.APPEND_FSYNC)
                                        .map(DirectiveSource::stored)
                                        .isEmpty());
    }

    private boolean startsWithDirectives(NodeProbe node) {
        return directives.entrySet().stream()
                .allMatch(wanted ->
                        DirectiveSource.of(node.info(), wanted.getKey())
                                .filter(source ->
                                        source.own().equals(wanted.getValue())
                                                && source.now().equals(source.own()))
                                .isPresent());
    }

    private static DurabilityChoice asyncBecause(String why) {
        return async(false, List.of(Advice.of(Phrase.IS_ASYNC + why)));
    }

    private static DurabilityChoice async(boolean chosen, List<Advice> warnings) {
        return new DurabilityChoice(
                Durability.ASYNC,
                Map.of(),
                Map.of(Declaration.ASYNC_CHOSEN, chosen, Declaration.DEFAULT_COPIES, false),
                warnings);
    }

    /// {@return whether a new cluster of Dunlin nodes with these replies to `INFO` would be lossless}
    public static boolean suitsLossless(List<Map<String, String>> infos, int shardSize) {
        return infos.size() >= SwitchDurability.KEEPERS && unsuitable(infos, shardSize).isEmpty();
    }

    private static Optional<String> unsuitable(List<Map<String, String>> infos, int shardSize) {
        if (shardSize == 1) {
            return Optional.of("it has no replicas");
        }
        return infos.stream()
                .map(info -> info.getOrDefault("maxmemory_policy", ""))
                .filter(policy -> policy.startsWith("allkeys-"))
                .findFirst()
                .map(policy -> "maxmemory-policy " + policy + " makes it a cache");
    }

    private static Optional<Refused> obstacle(List<NodeProbe> nodes, boolean keepsDirectives) {
        if (nodes.size() < SwitchDurability.KEEPERS) {
            return Optional.of(
                    SwitchDurability.impossible(
                            "it needs " + SwitchDurability.KEEPERS + " nodes as keepers",
                            "start more nodes, and name them all"));
        }
        for (NodeProbe node : nodes) {
            // Servers without this field also refuse ADDSLOTS in a lossless shard.
            if (DirectiveSource.of(node.info(), DirectiveSource.APPEND_ONLY).isEmpty()) {
                return Optional.of(
                        SwitchDurability.impossible(
                                node.address() + " runs Redis or Valkey",
                                "replace that node with a Dunlin node"));
            }
            if (keepsDirectives && !node.hasAof()) {
                return Optional.of(lacksAof(node));
            }
        }
        return Optional.empty();
    }

    static Refused lacksAof(NodeProbe node) {
        return SwitchDurability.impossible(
                node.address() + " has appendonly no", "start that node with appendonly yes");
    }

    private static String givenFsync(List<NodeProbe> nodes) {
        List<String> given =
                nodes.stream()
                        .map(node ->
                                DirectiveSource.of(node.info(), DirectiveSource.APPEND_FSYNC)
                                        .filter(DirectiveSource::given)
                                        .map(DirectiveSource::own)
                                        .orElse(ALWAYS))
                        .distinct()
                        .toList();
        return given.size() == 1 ? given.getFirst() : ALWAYS;
    }
}
