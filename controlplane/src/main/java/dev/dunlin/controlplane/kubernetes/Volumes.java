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
import java.util.function.LongSupplier;

/// Grows the volumes of pods to the size that the chart asks for. Kubernetes does not do that
/// itself: the volume claim template of a StatefulSet applies only to new pods, and cannot be
/// changed at all.
///
/// Thread: that of the reconciler.
final class Volumes {
    private static final String SIZE = "dunlin.io/volume-size";

    /// A claim can be replaced at any time, and the new one has the size of the template.
    private static final long CHECK_EVERY_NS = 15_000_000_000L;

    /// @param problem empty if there was none
    private record Check(String size, long atNs, String problem) {}

    private final KubernetesClient client;
    private final String namespace;
    private final LongSupplier clockNs;

    /// The last check of each StatefulSet.
    private final Map<String, Check> checks = new HashMap<>();

    Volumes(KubernetesClient client, String namespace, LongSupplier clockNs) {
        this.client = client;
        this.namespace = namespace;
        this.clockNs = clockNs;
    }

    /// {@return why a volume cannot grow; empty when nothing is wrong, or when the last check found
    /// the same}
    Optional<String> grow(StatefulSet set) {
        String name = set.getMetadata().getName();
        String size = KubernetesPlatform.annotation(set, SIZE);
        Check last = checks.get(name);
        long nowNs = clockNs.getAsLong();
        if (size == null
                || (last != null
                        && last.size().equals(size)
                        && nowNs - last.atNs() < CHECK_EVERY_NS)) {
            return Optional.empty();
        }
        String problem = "";
        for (int pod = 0; pod < set.getSpec().getReplicas(); pod++) {
            String claim = "data-" + name + "-" + pod;
            try {
                grow(claim, new Quantity(size));
            } catch (KubernetesClientException e) {
                problem = "the volume " + claim + " cannot grow to " + size + ": " + e.getMessage();
            }
        }
        checks.put(name, new Check(size, nowNs, problem));
        return problem.isEmpty() || (last != null && last.problem().equals(problem))
                ? Optional.empty()
                : Optional.of(problem);
    }

    private void grow(String name, Quantity size) {
        var claim = client.persistentVolumeClaims().inNamespace(namespace).withName(name);
        PersistentVolumeClaim found = claim.get();
        if (found != null && !isPending(found) && isSmaller(found, size)) {
            claim.edit(edited -> {
                edited.getSpec().getResources().getRequests().put("storage", size);
                return edited;
            });
        }
    }

    /// Kubernetes refuses to grow a claim that has no volume yet.
    private static boolean isPending(PersistentVolumeClaim claim) {
        return claim.getStatus() != null && "Pending".equals(claim.getStatus().getPhase());
    }

    private static boolean isSmaller(PersistentVolumeClaim claim, Quantity size) {
        Quantity now = claim.getSpec().getResources().getRequests().get("storage");
        return now != null && now.getNumericalAmount().compareTo(size.getNumericalAmount()) < 0;
    }
}
