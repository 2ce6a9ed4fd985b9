// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.kubernetes;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Finds the pods that Helm may still delete, because the upgrade that has added them has not succeeded (ADR 139).
///
/// The chart names them on their StatefulSet, with the revision. A hook writes that revision into a ConfigMap when it has succeeded.
///
/// Thread: that of the reconciler.
final class AddedPods {
    private static final String PODS = "dunlin.io/added-pods";
    private static final String REVISION = "dunlin.io/added-in-revision";

    private final KubernetesClient client;
    private final String namespace;
    private final String configMap;

    AddedPods(KubernetesClient client, String namespace, ShardNames names) {
        this.client = client;
        this.namespace = namespace;
        this.configMap = names.name() + "-upgraded";
    }

    /// {@return the names of such pods among those of `sets`}
    Set<String> provisional(List<StatefulSet> sets, Consumer<String> warnings) {
        List<StatefulSet> grown =
                sets.stream().filter(set -> !annotation(set, PODS).isEmpty()).toList();
        if (grown.isEmpty()) {
            return Set.of();
        }
        String succeeded = succeededRevision(warnings);
        var pods = new HashSet<String>();
        for (StatefulSet set : grown) {
            if (!annotation(set, REVISION).equals(succeeded)) {
                pods.addAll(List.of(annotation(set, PODS).split(",", -1)));
            }
        }
        return pods;
    }

    /// {@return empty if none is known} A failure here must not stop the repair of the other nodes.
    private String succeededRevision(Consumer<String> warnings) {
        try {
            ConfigMap found = client.configMaps().inNamespace(namespace).withName(configMap).get();
            return found == null ? "" : found.getData().getOrDefault("revision", "");
        } catch (KubernetesClientException e) {
            warnings.accept("ConfigMap " + configMap + " cannot be read: " + e.getMessage());
            return "";
        }
    }

    private static String annotation(StatefulSet set, String name) {
        String value = KubernetesPlatform.annotation(set, name);
        return value == null ? "" : value;
    }
}
