// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The targets by name, and why one may not be available on this machine.
public final class Targets {
    /// All names that may be asked for.
    public static final List<String> NAMES = List.of("process", "netns", "docker");

    private static final Map<String, Set<Capability>> CAPABILITIES = new ConcurrentHashMap<>();

    private Targets() {}

    /// {@return why this machine cannot provide the target; empty if it can}
    public static Optional<String> obstacle(String name) {
        return switch (name) {
            case "process" -> Optional.empty();
            case "netns" -> PacketFilters.obstacle();
            case "docker" -> DockerTarget.obstacle(DockerTarget.defaultImage());
            default -> Optional.of("unknown target '" + name + "', have " + NAMES);
        };
    }

    /// {@return what a target of this name can do on this machine}
    public static Set<Capability> capabilities(String name) {
        return CAPABILITIES.computeIfAbsent(
                name,
                _ ->
                        switch (name) {
                            case "process" -> LocalTarget.capabilitiesWith(Set.of());
                            case "netns", "docker" ->
                                    LocalTarget.capabilitiesWith(PacketFilters.capabilities());
                            default -> Set.of();
                        });
    }

    /// Opens a target that has no obstacle.
    public static Target open(String name) {
        return switch (name) {
            case "process" -> new ProcessTarget();
            case "netns" -> new NetnsTarget();
            case "docker" -> new DockerTarget(DockerTarget.defaultImage());
            default -> throw new IllegalArgumentException(obstacle(name).orElse(name));
        };
    }
}
