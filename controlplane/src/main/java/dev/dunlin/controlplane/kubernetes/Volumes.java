// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.kubernetes;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Grows the volumes of pods to the size that the chart asks for. Kubernetes does not do that
/// itself: the volume claim template of a StatefulSet applies only to new pods, and cannot be
/// changed at all.
///
/// Thread: that of the reconciler.
final class Volumes {
    private static final String SIZE = "dunlin.io/volume-size";

    private final KubernetesClient client;
    private final String namespace;

    /// For each StatefulSet the size and number of volumes that were last dealt with, so that its
    /// claims are checked only once for each change.
    private final Map<String, String> grown = new HashMap<>();

    Volumes(KubernetesClient client, String namespace) {
        this.client = client;
        this.namespace = namespace;
    }

    /// {@return why the volumes cannot grow, reported once for each size; empty when nothing is
    /// wrong}
    Optional<String> grow(StatefulSet set) {
        String name = set.getMetadata().getName();
        String wanted = KubernetesPlatform.annotation(set, SIZE);
        String key = wanted + " x " + set.getSpec().getReplicas();
        if (wanted == null || key.equals(grown.get(name))) {
            return Optional.empty();
        }
        Quantity size = new Quantity(wanted);
        try {
            for (int pod = 0; pod < set.getSpec().getReplicas(); pod++) {
                var claim =
                        client.persistentVolumeClaims()
                                .inNamespace(namespace)
                                .withName("data-" + name + "-" + pod);
                PersistentVolumeClaim found = claim.get();
                if (found == null) {
                    // The pod is new and its claim not there yet: check again next time.
                    return Optional.empty();
                }
                if (isSmaller(found, size)) {
                    claim.edit(edited -> {
                        edited.getSpec().getResources().getRequests().put("storage", size);
                        return edited;
                    });
                }
            }
            grown.put(name, key);
            return Optional.empty();
        } catch (KubernetesClientException e) {
            grown.put(name, key);
            return Optional.of("the volumes of " + name + " cannot grow: " + e.getMessage());
        }
    }

    private static boolean isSmaller(PersistentVolumeClaim claim, Quantity size) {
        Quantity now = claim.getSpec().getResources().getRequests().get("storage");
        return now != null && now.getNumericalAmount().compareTo(size.getNumericalAmount()) < 0;
    }
}
