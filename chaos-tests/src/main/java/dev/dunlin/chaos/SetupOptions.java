// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.kubernetes.KubernetesTarget;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that fix parts of the setup. A mix draws the other parts.
final class SetupOptions {
    /// Directives that TLS and ACL users would conflict with.
    private static final Pattern ACCESS_DIRECTIVE =
            Pattern.compile(
                    "(?i)tls-.*|acl(file|-pubsub).*|user|requirepass.*|master(user|auth).*|(.*-)?port");

    private static final int PRELOAD_MIB = 64;

    /// Migrations can gather the data of all shards in one, where it must fit in the chart's `maxmemory`.
    private static final int PRELOAD_MIB_MAX = 250;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description =
                    "3, or 1: all nodes vote, and clients use the primary port of any node. Default: drawn for a mix, else 3.")
    private @Nullable Integer shards;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description =
                    "Replicas of each primary; one shard needs 2. Default: 1 or 2, drawn for a mix, else 1.")
    private @Nullable Integer replicas;

    @Option(
            names = "--min-copies",
            paramLabel = "N",
            description = "min-copies of a mix in lossless mode. Default: 1 or 2, drawn.")
    private @Nullable Integer minCopies;

    @Option(
            names = "--tls",
            negatable = true,
            description =
                    "Whether a mix uses TLS and ACL users on all connections. Default: drawn.")
    private @Nullable Boolean tls;

    @Option(
            names = "--memory",
            paramLabel = "default|chart|checked",
            description =
                    "With chart, the nodes of a mix have the maxmemory, Java heap and buffer memory of the Helm chart's default pod."
                            + " With checked, they check each access to their data, and stop at a fault. Default: drawn.")
    private @Nullable NodeMemory memory;

    @Option(
            names = "--preload",
            paramLabel = "MIB",
            description =
                    "Data that each shard of a mix gets before the faults, up to "
                            + PRELOAD_MIB_MAX
                            + ". Default: 0 or "
                            + PRELOAD_MIB
                            + ", drawn.")
    private @Nullable Integer preloadMib;

    /// {@return whether an option asks for a mix}
    boolean needsMix() {
        return shards() == 1
                || minCopies != null
                || Boolean.TRUE.equals(tls)
                || (memory != null && memory != NodeMemory.DEFAULT)
                || (preloadMib != null && preloadMib > 0);
    }

    /// {@return the shards of a scenario}
    int shards() {
        return Objects.requireNonNullElse(shards, 3);
    }

    /// {@return the replicas of a scenario}
    int replicas() {
        return Objects.requireNonNullElse(replicas, replicasMin());
    }

    private int replicasMin() {
        return shards() == 1 ? 2 : 1;
    }

    /// Throws a usage error for values that no run can have.
    void requireValid(ServerOptions options, Durability mode) {
        if (shards() != 1 && shards() != 3) {
            throw options.usage("--shards must be 1 or 3");
        }
        options.requireBetween("--replicas", replicas(), replicasMin(), 5);
        if (preloadMib != null) {
            options.requireBetween("--preload", preloadMib, 0, PRELOAD_MIB_MAX);
        }
        if (minCopies != null) {
            if (mode != Durability.LOSSLESS) {
                throw options.usage("--min-copies needs --durability lossless");
            }
            options.requireBetween(
                    "--min-copies", minCopies, 1, Objects.requireNonNullElse(replicas, 2) + 1L);
        }
    }

    /// {@return the setups that fit the options, and that the target and all servers can have}
    ///
    /// @param directives those that the user gave
    Setups setups(
            ServerOptions options,
            Durability mode,
            Map<String, String> directives,
            String target,
            List<ServerUnderTest> servers) {
        boolean onlyDunlin = servers.stream().allMatch(ServerUnderTest::isDunlin);
        boolean pods = target.equals(KubernetesTarget.NAME);
        boolean ownProcesses = onlyDunlin && List.of("netns", "process").contains(target);
        boolean tlsPossible =
                ownProcesses
                        && directives.keySet().stream()
                                .noneMatch(ACCESS_DIRECTIVE.asMatchPredicate());
        if (Boolean.TRUE.equals(tls) && !tlsPossible) {
            throw options.usage(
                    "--tls needs Dunlin nodes on the target netns or process, and no --directive for ports, TLS or users");
        }
        boolean lossless = mode == Durability.LOSSLESS && onlyDunlin;
        // Without lossless mode, a crash with everysec loses writes, which a strict check forbids.
        boolean mayDelaySync = !pods && (lossless || !mode.isStrict());
        boolean mayLimitMemory = onlyDunlin && !directives.containsKey("maxmemory");
        // Preloaded data must fit in memory and on the volume, and must outlast a restart.
        boolean mayPreload =
                mayLimitMemory
                        && !pods
                        && directives.getOrDefault("appendonly", "yes").equals("yes");
        List<Setup> clusters =
                Setups.combinations(
                        values(shards, 3, 1, onlyDunlin && !pods),
                        values(replicas, 1, 2, true),
                        values(minCopies, 1, 2, lossless),
                        values(
                                directives.get(Setup.APPENDFSYNC),
                                "always",
                                "everysec",
                                mayDelaySync),
                        values(directives.get(Setup.PREAMBLE), "yes", "no", true),
                        values(tls, false, true, tlsPossible));
        return new Setups(clusters)
                .combinedWith(
                        values(
                                directives.get(Setup.TRANSPORT),
                                Setup.ANY_TRANSPORT,
                                "io_uring",
                                // Containers usually forbid it.
                                ownProcesses),
                        memories(mayLimitMemory, ownProcesses),
                        values(preloadMib, 0, PRELOAD_MIB, mayPreload));
    }

    /// @param mayCheck whether the nodes have room for checked memory, which more than doubles their size
    private List<NodeMemory> memories(boolean mayLimit, boolean mayCheck) {
        return Stream.concat(
                        values(memory, NodeMemory.DEFAULT, NodeMemory.CHART, mayLimit).stream(),
                        values(memory, NodeMemory.DEFAULT, NodeMemory.CHECKED, mayCheck).stream())
                .distinct()
                .toList();
    }

    private static <T> List<T> values(@Nullable T given, T usual, T other, boolean drawn) {
        if (given != null) {
            return List.of(given);
        }
        return drawn ? List.of(usual, other) : List.of(usual);
    }
}
