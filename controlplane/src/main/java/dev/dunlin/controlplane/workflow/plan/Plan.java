// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.base.Digests;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdviceCodec;
import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.load.Metric;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.workflow.known.JournalCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A planned change: what to do, in which order, and to which arrangement of the cluster.
///
/// The same request for the same arrangement gives the same plan with the same hash.
///
/// @param fingerprint that of the arrangement the plan was made for; the plan is refused when it
///     has changed
/// @param keysToMove keys in the slots that move, as counted when the plan was made
/// @param bytesToMove an estimate of the memory that these keys take
/// @param metric the load that the plan balances; null for none
/// @param copies what the nodes have of the shards that a recovery starts; null in an older journal
/// @param cluster the one that it was made for; null for a creation, and if the cluster had no identity
/// @param advice the typed form of the warnings; null in an older journal
/// @param subject the workflow that a migration undoes, or the names of the items in a change of the configuration; otherwise empty, and null
///     in an older journal
public record Plan(
        Kind kind,
        String fingerprint,
        List<Step> steps,
        List<ShardChange> shards,
        List<String> warnings,
        long keysToMove,
        String hash,
        long bytesToMove,
        @Nullable Metric metric,
        List<Copy> copies,
        @Nullable ClusterIdentity cluster,
        List<String> advice,
        String subject) {
    // Rough rates of atomic slot migration on a small machine. ProgressMeter measures the real
    // ones.
    private static final double SECONDS_PER_MOVE = 0.5;
    private static final double KEYS_PER_SECOND = 50_000;
    private static final double BYTES_PER_SECOND = 50e6;

    /// Copies the lists.
    public Plan {
        steps = List.copyOf(steps);
        shards = List.copyOf(shards);
        warnings = List.copyOf(warnings);
        advice = List.copyOf(Objects.requireNonNullElse(advice, List.of()));
        copies = List.copyOf(Objects.requireNonNullElse(copies, List.of()));
        subject = Objects.requireNonNullElse(subject, "");
    }

    /// The kind of change.
    public enum Kind {
        CREATE_CLUSTER,
        ADD_NODE,
        REMOVE_NODE,
        REBALANCE_SLOTS,
        MIGRATE_SLOTS,
        FAILOVER,
        SET_DURABILITY,
        ACCEPT_LOSS,
        CHANGE_CONFIGURATION,
        RESTART,
        DRAIN,
        UNCORDON,
        REPLACE_NODE,
        SCALE,
        SPREAD_REPLICAS,
        RECOVER
    }

    /// What one node has of a shard's data.
    ///
    /// @param position null if it does not answer
    /// @param member whether it is in the in-sync set
    /// @param chosen whether the shard goes on with this copy
    public record Copy(
            SlotSet slots,
            String node,
            @Nullable DataPosition position,
            long keys,
            boolean member,
            boolean chosen) {}

    /// How many slots one shard has before and after.
    ///
    /// @param loadBefore in the unit of the plan's metric; 0 without one
    public record ShardChange(
            NodeId primary,
            String address,
            int slotsBefore,
            int slotsAfter,
            double loadBefore,
            double loadAfter) {
        ShardChange(NodeId primary, String address, int slotsBefore, int slotsAfter) {
            this(primary, address, slotsBefore, slotsAfter, 0, 0);
        }
    }

    /// {@return the plan with its hash}
    ///
    /// @param warnings strings, or [Advice]
    public static Plan of(
            Kind kind,
            String fingerprint,
            List<Step> steps,
            List<ShardChange> shards,
            List<?> warnings,
            long keysToMove) {
        List<Advice> typed = warnings.stream().map(Advice::of).toList();
        String text =
                kind + "\n" + fingerprint + "\n" + JournalCodec.write(steps.toArray(Step[]::new));
        String hash = Digests.shortHex(text.getBytes(StandardCharsets.UTF_8));
        return new Plan(
                kind,
                fingerprint,
                steps,
                shards,
                typed.stream().map(Advice::text).toList(),
                keysToMove,
                hash,
                0,
                null,
                List.of(),
                null,
                AdviceCodec.encodeAll(typed),
                "");
    }

    /// {@return the same plan with other steps, and so with another hash}
    public Plan withSteps(List<Step> changed) {
        return of(kind, fingerprint, changed, shards, typedWarnings(), keysToMove)
                .withLoad(metric, keysToMove, bytesToMove)
                .withCopies(copies)
                .madeFor(cluster)
                .about(subject);
    }

    /// {@return this plan with the steps of `part` at its end}
    public Plan followedBy(Plan part) {
        return withSteps(Stream.concat(steps.stream(), part.steps.stream()).toList());
    }

    /// @param more strings, or [Advice]
    public Plan withWarnings(List<?> more) {
        return with(
                Stream.concat(typedWarnings().stream(), more.stream().map(Advice::of)).toList(),
                copies,
                cluster,
                subject);
    }

    public List<Advice> typedWarnings() {
        return warnings.stream().map(warning -> AdviceCodec.decode(warning, advice)).toList();
    }

    public Plan withCopies(List<Copy> found) {
        return with(typedWarnings(), found, cluster, subject);
    }

    public Plan withLoad(@Nullable Metric balanced, long keys, long bytes) {
        return new Plan(
                kind,
                fingerprint,
                steps,
                shards,
                warnings,
                keys,
                hash,
                bytes,
                balanced,
                copies,
                cluster,
                advice,
                subject);
    }

    public Plan madeFor(@Nullable ClusterIdentity identity) {
        return with(typedWarnings(), copies, identity, subject);
    }

    /// {@return the same plan with this `subject`}
    public Plan about(String what) {
        return with(typedWarnings(), copies, cluster, what);
    }

    private Plan with(
            List<Advice> allWarnings,
            List<Copy> found,
            @Nullable ClusterIdentity identity,
            String about) {
        return new Plan(
                kind,
                fingerprint,
                steps,
                shards,
                allWarnings.stream().map(Advice::text).toList(),
                keysToMove,
                hash,
                bytesToMove,
                metric,
                found,
                identity,
                AdviceCodec.encodeAll(allWarnings),
                about);
    }

    /// {@return a sentence that says so, if `now` is another cluster than the one that the plan was made for}
    public Optional<String> otherClusterIn(ClusterSnapshot now) {
        return Optional.ofNullable(cluster)
                .flatMap(own ->
                        now.otherThan(own)
                                .map(other ->
                                        "the plan was made for the cluster "
                                                + own.label()
                                                + ", but this is "
                                                + other.label()));
    }

    /// {@return the steps of one type, in order}
    public <T extends Step> List<T> stepsOf(Class<T> type) {
        return steps.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /// {@return the node with this id if it joins in this plan}
    public Optional<Step.Member> joining(NodeId id) {
        return stepsOf(Step.JoinNodes.class).stream()
                .flatMap(join -> join.nodes().stream())
                .filter(node -> node.id().equals(id))
                .findFirst();
    }

    /// {@return roughly how long the moves take between Dunlin nodes, without a limit}
    public double etaSeconds() {
        return moves().size() * SECONDS_PER_MOVE
                + keysToMove / KEYS_PER_SECOND
                + bytesToMove / BYTES_PER_SECOND;
    }

    /// {@return its name, which follows from the hash}
    public String id() {
        return "plan-" + hash;
    }

    /// {@return the steps that move slots}
    public List<Step.MigrateSlots> moves() {
        return stepsOf(Step.MigrateSlots.class);
    }

    public int slotsToMove() {
        return slotsBefore(steps.size());
    }

    /// {@return how many slots the steps before the one with this index move}
    public int slotsBefore(int index) {
        return steps.subList(0, index).stream()
                .mapToInt(step -> step instanceof Step.MigrateSlots move ? move.slots().count() : 0)
                .sum();
    }

    /// {@return the id of the workflow that it undoes, or empty}
    public String undoes() {
        return kind == Kind.MIGRATE_SLOTS ? subject : "";
    }

    /// {@return how a history names it, such as `undo wf-000003` or `change setting maxmemory`} It contains no value.
    public String title() {
        return subject.isEmpty()
                ? kind.name().toLowerCase(Locale.ROOT).replace('_', ' ')
                : (undoes().isEmpty() ? "change " : "undo ") + subject;
    }

    /// {@return the nodes that earlier steps keep from changing their role when the step with this index begins}
    public List<Step.Member> keepingRolesAt(int index) {
        List<Step.Member> kept = List.of();
        for (Step step : steps.subList(0, index)) {
            if (step
                    instanceof
                    Step.AllowReplicaMigration(List<Step.Member> nodes, boolean allowed)) {
                kept = allowed ? List.of() : nodes;
            }
        }
        return kept;
    }

    /// {@return the nodes that all others know to be lost when the step with this index begins}
    ///
    /// Other servers only forget such nodes, so with them a node can still return.
    public Set<NodeId> lostBefore(int index) {
        return !stepsOf(Step.ForgetNode.class).isEmpty()
                ? Set.of()
                : steps.subList(0, index).stream()
                        .filter(Step.DeclareLost.class::isInstance)
                        .map(Step.DeclareLost.class::cast)
                        .flatMap(declared -> declared.nodes().stream())
                        .map(Step.Member::id)
                        .collect(Collectors.toSet());
    }
}
