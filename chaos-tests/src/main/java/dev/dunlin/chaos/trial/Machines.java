// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.chaos.kubernetes.Namespace;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// Finds a machine that a trial may take away: it runs a primary of the trial, and no clients or pods of anybody else.
final class Machines {
    private Machines() {}

    static Optional<String> toSpare(Trial trial) {
        JsonNode pods =
                Namespace.json(
                        Namespace.run("kubectl", "get", "pods", "--all-namespaces", "-o", "json"));
        Set<String> shared = shared(pods, trial.namespace().name());
        shared.add(trial.settings().clientMachine());
        return trial.primaries().stream()
                .map(Release.Pod::machine)
                .filter(machine -> !shared.contains(machine))
                .findFirst();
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
