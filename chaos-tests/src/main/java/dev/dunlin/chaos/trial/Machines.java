// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.chaos.kubernetes.Namespace;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Finds a machine that a trial may take away: it runs a primary of the trial, and no clients or pods of anybody else.
final class Machines {
    private Machines() {}

    static Optional<String> toSpare(Trial trial) {
        Set<String> shared = shared(trial);
        return trial.primaries().stream()
                .map(Release.Pod::machine)
                .filter(machine -> !shared.contains(machine))
                .findFirst();
    }

    /// {@return the nodes' pods on each machine that runs no clients or pods of anybody else}
    static List<List<Release.Pod>> podsToSpare(Trial trial) {
        Set<String> shared = shared(trial);
        return List.copyOf(
                Release.in(trial.namespace()).nodes().stream()
                        .filter(pod -> !shared.contains(pod.machine()))
                        .collect(
                                Collectors.groupingBy(
                                        Release.Pod::machine, TreeMap::new, Collectors.toList()))
                        .values());
    }

    private static Set<String> shared(Trial trial) {
        JsonNode pods =
                Namespace.json(
                        Namespace.run("kubectl", "get", "pods", "--all-namespaces", "-o", "json"));
        Set<String> shared = shared(pods, trial.namespace().name());
        shared.add(trial.settings().clientMachine());
        return shared;
    }

    /// {@return the machines that run clients or other people's pods. Pods of
    /// Kubernetes itself, of DaemonSets and of the machines do not count}
    static Set<String> shared(JsonNode pods, String namespace) {
        Set<String> shared = new HashSet<>();
        for (JsonNode pod : pods.path("items")) {
            JsonNode meta = pod.path("metadata");
            String owner = meta.path("namespace").asText();
            String kind = meta.path("ownerReferences").path(0).path("kind").asText();
            boolean foreign =
                    !owner.equals(namespace)
                            && !owner.startsWith("kube-")
                            && !Set.of("DaemonSet", "Node").contains(kind);
            if (foreign || meta.path("labels").has(ClientPods.LABEL)) {
                shared.add(pod.path("spec").path("nodeName").asText());
            }
        }
        return shared;
    }
}
