// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The environments by name, and why one may not be available on this machine.
public final class Targets {
    /// All names that may be asked for.
    public static final List<String> NAMES = List.of("process", "netns", "docker");

    private Targets() {}

    /// {@return why this machine cannot provide the environment; empty if it can}
    public static Optional<String> obstacle(String name) {
        return switch (name) {
            case "process" -> Optional.empty();
            case "netns" -> NetnsTarget.obstacle();
            case "docker" -> Optional.of(dockerObstacle());
            default -> Optional.of("unknown environment '" + name + "', have " + NAMES);
        };
    }

    /// {@return the faults an environment of this name can inject}
    public static Set<Capability> faults(String name) {
        return switch (name) {
            case "process" -> ProcessTarget.FAULTS;
            case "netns" -> NetnsTarget.FAULTS;
            default -> Set.of();
        };
    }

    /// Opens an environment that has no obstacle.
    public static Target open(String name) {
        return switch (name) {
            case "process" -> new ProcessTarget();
            case "netns" -> new NetnsTarget();
            default -> throw new IllegalArgumentException(obstacle(name).orElse(name));
        };
    }

    private static String dockerObstacle() {
        Shell.Result version =
                Shell.attempt("", "docker", "version", "--format", "{{.Server.Version}}");
        return version.succeeded()
                ? "a Docker daemon answers ("
                        + version.output().strip()
                        + "), but running nodes as containers is not built yet"
                : "no Docker daemon answers";
    }
}
