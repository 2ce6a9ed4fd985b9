// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.chaos.kubernetes.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The release's objects as Kubernetes lists them.
///
/// Pure.
///
/// @param addresses which pod an address belongs to: the pod's own address, and that of the Service with the pod's name
record Release(List<Workload> workloads, List<Pod> pods, List<Address> addresses) {
    private static final String COMPONENT = "app.kubernetes.io/component";

    /// A StatefulSet.
    ///
    /// @param node     whether its pods are nodes of the cluster
    /// @param observed whether its controller has seen its last change
    /// @param revision the revision that its pods should have
    record Workload(String name, boolean node, int replicas, boolean observed, String revision) {}

    /// A pod of such a StatefulSet.
    ///
    /// @param owner the StatefulSet's name
    record Pod(
            String name,
            String uid,
            String owner,
            boolean node,
            String machine,
            String revision,
            boolean ready,
            boolean leaving) {}

    /// An address and the pod that answers there.
    record Address(String ip, String pod) {}

    /// Reads the list that `kubectl get statefulsets,pods,services -o json` prints.
    static Release parse(JsonNode list) {
        List<Workload> workloads = new ArrayList<>();
        List<Pod> pods = new ArrayList<>();
        List<Address> addresses = new ArrayList<>();
        for (JsonNode item : list.path("items")) {
            JsonNode meta = item.path("metadata");
            String name = meta.path("name").asText();
            switch (item.path("kind").asText()) {
                case "StatefulSet" -> workloads.add(workload(item, meta, name));
                case "Pod" -> {
                    pods.add(pod(item, meta, name));
                    addresses.add(new Address(item.path("status").path("podIP").asText(), name));
                }
                case "Service" ->
                        addresses.add(
                                new Address(item.path("spec").path("clusterIP").asText(), name));
                default -> {
                    // No other kind was asked for.
                }
            }
        }
        addresses.removeIf(
                address -> pods.stream().noneMatch(pod -> pod.name().equals(address.pod())));
        return new Release(List.copyOf(workloads), List.copyOf(pods), List.copyOf(addresses));
    }

    private static Workload workload(JsonNode item, JsonNode meta, String name) {
        JsonNode status = item.path("status");
        return new Workload(
                name,
                isNode(meta),
                item.path("spec").path("replicas").asInt(),
                status.path("observedGeneration").asLong() >= meta.path("generation").asLong(),
                status.path("updateRevision").asText());
    }

    private static Pod pod(JsonNode item, JsonNode meta, String name) {
        boolean ready = false;
        for (JsonNode condition : item.path("status").path("conditions")) {
            ready |=
                    condition.path("type").asText().equals("Ready")
                            && condition.path("status").asText().equals("True");
        }
        return new Pod(
                name,
                meta.path("uid").asText(),
                meta.path("ownerReferences").path(0).path("name").asText(),
                isNode(meta),
                item.path("spec").path("nodeName").asText(),
                meta.path("labels").path("controller-revision-hash").asText(),
                ready,
                meta.has("deletionTimestamp"));
    }

    private static boolean isNode(JsonNode meta) {
        return meta.path("labels").path(COMPONENT).asText().equals("node");
    }

    /// {@return the pods that are nodes of the cluster}
    List<Pod> nodes() {
        return pods.stream().filter(Pod::node).toList();
    }

    /// {@return the pod that answers at an address}
    Optional<Pod> at(String ip) {
        return addresses.stream()
                .filter(address -> address.ip().equals(ip))
                .flatMap(address -> pods.stream().filter(pod -> pod.name().equals(address.pod())))
                .findFirst();
    }

    /// {@return what does not match the StatefulSets yet, in words; empty when all pods are ready and up to date}
    List<String> missing(DesiredLayout wish) {
        List<String> missing = new ArrayList<>();
        long shards = workloads.stream().filter(Workload::node).count();
        if (shards != wish.shards()) {
            missing.add("there are " + shards + " shards' StatefulSets, not " + wish.shards());
        }
        for (Workload workload : workloads) {
            List<Pod> own =
                    pods.stream().filter(pod -> pod.owner().equals(workload.name())).toList();
            if (workload.node() && workload.replicas() != wish.replicas() + 1) {
                missing.add(workload.name() + " wants " + workload.replicas() + " pods");
            }
            if (!workload.observed()) {
                missing.add(workload.name() + " was changed a moment ago");
            }
            if (own.size() != workload.replicas()) {
                missing.add(
                        workload.name()
                                + " has "
                                + own.size()
                                + " pods, not "
                                + workload.replicas());
            }
            for (Pod pod : own) {
                if (pod.leaving()) {
                    missing.add(pod.name() + " is stopping");
                } else if (!pod.ready()) {
                    missing.add(pod.name() + " is not ready");
                } else if (!pod.revision().equals(workload.revision())) {
                    missing.add(pod.name() + " runs with old settings");
                }
            }
        }
        return missing;
    }

    /// {@return the release as it is now}
    static Release in(Namespace namespace) {
        return parse(
                Namespace.json(
                        namespace.kubectl(
                                "get",
                                "statefulsets,pods,services",
                                "-l",
                                namespace.selector(""),
                                "-o",
                                "json")));
    }
}
