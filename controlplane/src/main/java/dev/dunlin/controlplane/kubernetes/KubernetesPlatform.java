// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.kubernetes;

import dev.dunlin.controlplane.reconcile.Layout;
import dev.dunlin.controlplane.reconcile.Platform;
import dev.dunlin.controlplane.topology.HostPort;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the StatefulSets of one Helm release, restarts its pods, and deletes shards that are no
/// longer wanted.
///
/// Objects are always requested by name: the pod's Role allows nothing else.
///
/// Thread: that of the reconciler.
public final class KubernetesPlatform implements Platform {
    private static final String REVISION = "controller-revision-hash";

    /// The annotation by which the chart says, on each StatefulSet, who restarts its pods. With
    /// [#ORDERED] the control plane does.
    private static final String STRATEGY = "dunlin.io/update-strategy";

    private static final String ORDERED = "Ordered";

    /// How long the Services of a dropped shard stay after its pods have ended. Clients that were
    /// connected to such a pod reconnect. While the Service exists, they are refused at once and
    /// ask the other nodes. Without it their packets are dropped, and each attempt runs into its
    /// timeout.
    private static final long REFUSING_NS = 10_000_000_000L;

    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;

    private final KubernetesClient client;
    private final String namespace;
    private final ShardNames names;
    private final Volumes volumes;
    private final LongSupplier clockNs;

    /// When the pods of the shard that is being dropped were first seen to be gone, null before
    /// that.
    private @Nullable Long emptySinceNs;

    /// Uses `client` for the release whose objects have names that begin with `name`. Closing this
    /// closes the client.
    ///
    /// @param clockNs a monotonic clock, in nanoseconds
    KubernetesPlatform(
            KubernetesClient client, String namespace, String name, LongSupplier clockNs) {
        this.client = client;
        this.clockNs = clockNs;
        this.namespace = namespace;
        this.names = new ShardNames(name);
        this.volumes = new Volumes(client, namespace);
    }

    /// {@return the platform for the release called `name` in this pod's namespace, with this pod's
    /// permissions}
    public static KubernetesPlatform ofThisPod(String name) {
        KubernetesClient client = new KubernetesClientBuilder().build();
        return new KubernetesPlatform(client, client.getNamespace(), name, System::nanoTime);
    }

    @Override
    public Facts observe(Layout layout) throws IOException {
        var warnings = new ArrayList<String>();
        var sets = new ArrayList<StatefulSet>();
        for (int shard = 0; shard < layout.shards().size(); shard++) {
            StatefulSet set = statefulSet(shard);
            if (set == null) {
                warnings.add(
                        "StatefulSet "
                                + names.shard(shard)
                                + " is missing; helm upgrade brings it back");
            } else {
                sets.add(set);
            }
        }
        var outdated = new HashSet<HostPort>();
        String unsettled = "";
        for (StatefulSet set : sets) {
            volumes.grow(set).ifPresent(warnings::add);
        }
        boolean rolling = sets.stream().anyMatch(set -> isOrdered(set) && !isUpToDate(set));
        for (HostPort place : rolling ? layout.places() : List.<HostPort>of()) {
            String name = ShardNames.pod(place);
            Pod pod = get(() -> client.pods().inNamespace(namespace).withName(name));
            if (pod == null || pod.getMetadata().getDeletionTimestamp() != null) {
                unsettled = name + " is being restarted";
            } else if (isOld(pod, sets)) {
                outdated.add(place);
            }
        }
        for (StatefulSet set : sets) {
            if (unsettled.isEmpty() && !isAvailable(set)) {
                unsettled = "pods of " + set.getMetadata().getName() + " are not available yet";
            }
        }
        return new Facts(outdated, unsettled, surplus(layout), warnings);
    }

    private @Nullable StatefulSet statefulSet(int shard) throws IOException {
        return get(() ->
                client.apps().statefulSets().inNamespace(namespace).withName(names.shard(shard)));
    }

    private static boolean isOrdered(StatefulSet set) {
        return ORDERED.equals(annotation(set, STRATEGY));
    }

    static @Nullable String annotation(StatefulSet set, String name) {
        var annotations = set.getMetadata().getAnnotations();
        return annotations == null ? null : annotations.get(name);
    }

    private static boolean isUpToDate(StatefulSet set) {
        StatefulSetStatus status = set.getStatus();
        return status != null
                && set.getMetadata().getGeneration().equals(status.getObservedGeneration())
                && orZero(status.getUpdatedReplicas()) >= set.getSpec().getReplicas();
    }

    private static boolean isAvailable(StatefulSet set) {
        return set.getStatus() != null
                && orZero(set.getStatus().getAvailableReplicas()) >= set.getSpec().getReplicas();
    }

    private static int orZero(@Nullable Integer count) {
        return count == null ? 0 : count;
    }

    private static boolean isOld(Pod pod, List<StatefulSet> sets) {
        String name = pod.getMetadata().getName();
        for (StatefulSet set : sets) {
            if (name.startsWith(set.getMetadata().getName() + "-")) {
                // Until a StatefulSet has observed its latest change,
                // its status describes the state before.
                return isOrdered(set)
                        && set.getMetadata()
                                .getGeneration()
                                .equals(set.getStatus().getObservedGeneration())
                        && !set.getStatus()
                                .getUpdateRevision()
                                .equals(pod.getMetadata().getLabels().get(REVISION));
            }
        }
        return false;
    }

    /// {@return the last shard that the layout does not have. Shards are numbered without gaps, and
    /// are removed from the end}
    private Optional<Surplus> surplus(Layout layout) throws IOException {
        int last = -1;
        for (int shard = layout.shards().size(); statefulSet(shard) != null; shard++) {
            last = shard;
        }
        return last < 0
                ? Optional.empty()
                : Optional.of(new Surplus(last, names.hosts(last, layout)));
    }

    @Override
    public void restart(HostPort place) throws IOException {
        call(() -> client.pods().inNamespace(namespace).withName(ShardNames.pod(place)).delete());
    }

    /// Ends the pods first, and deletes the rest only some time later. Until then the shard still
    /// counts as surplus, so this is called again.
    @Override
    public void drop(Surplus surplus) throws IOException {
        StatefulSet set = statefulSet(surplus.shard());
        if (set == null) {
            return;
        }
        String shard = names.shard(surplus.shard());
        if (set.getSpec().getReplicas() > 0) {
            emptySinceNs = null;
            call(() ->
                    client.apps()
                            .statefulSets()
                            .inNamespace(namespace)
                            .withName(shard)
                            .edit(found -> {
                                found.getSpec().setReplicas(0);
                                return found;
                            }));
        } else if (orZero(set.getStatus().getReplicas()) == 0 && haveRefusedLongEnough()) {
            emptySinceNs = null;
            delete(set, surplus.shard());
        }
    }

    private boolean haveRefusedLongEnough() {
        long nowNs = clockNs.getAsLong();
        if (emptySinceNs == null) {
            emptySinceNs = nowNs;
        }
        return nowNs - emptySinceNs >= REFUSING_NS;
    }

    /// First makes the StatefulSet the owner of all other objects of the shard. Deleting it then
    /// deletes them too, whatever happens to the control plane.
    private void delete(StatefulSet set, int number) throws IOException {
        OwnerReference owner =
                new OwnerReferenceBuilder()
                        .withApiVersion("apps/v1")
                        .withKind("StatefulSet")
                        .withName(set.getMetadata().getName())
                        .withUid(set.getMetadata().getUid())
                        .build();
        String shard = names.shard(number);
        for (String pod : names.pods(number)) {
            own(owner, () -> client.services().inNamespace(namespace).withName(pod));
        }
        own(
                owner,
                () ->
                        client.policy()
                                .v1()
                                .podDisruptionBudget()
                                .inNamespace(namespace)
                                .withName(shard));
        own(owner, () -> client.rbac().roleBindings().inNamespace(namespace).withName(shard));
        own(owner, () -> client.rbac().roles().inNamespace(namespace).withName(shard));
        call(() -> client.apps().statefulSets().inNamespace(namespace).withName(shard).delete());
    }

    private <T extends HasMetadata> void own(OwnerReference owner, Supplier<Resource<T>> object)
            throws IOException {
        if (get(object) != null) {
            call(() ->
                    object.get()
                            .edit(found -> {
                                found.getMetadata().setOwnerReferences(List.of(owner));
                                return found;
                            }));
        }
    }

    @Override
    public void report(Notice notice) throws IOException {
        String now = Instant.now().toString();
        StatefulSet self =
                get(() ->
                        client.apps()
                                .statefulSets()
                                .inNamespace(namespace)
                                .withName(names.name() + "-control"));
        if (self == null) {
            return;
        }
        call(() ->
                client.v1()
                        .events()
                        .inNamespace(namespace)
                        .resource(
                                new EventBuilder()
                                        .withNewMetadata()
                                        .withGenerateName(names.name() + "-control.")
                                        .withNamespace(namespace)
                                        .endMetadata()
                                        .withType(notice.warning() ? "Warning" : "Normal")
                                        .withReason(notice.reason())
                                        .withMessage(notice.text())
                                        .withFirstTimestamp(now)
                                        .withLastTimestamp(now)
                                        .withCount(1)
                                        .withNewSource()
                                        .withComponent("dunlin-control-plane")
                                        .endSource()
                                        .withNewInvolvedObject()
                                        .withApiVersion("apps/v1")
                                        .withKind("StatefulSet")
                                        .withNamespace(namespace)
                                        .withName(self.getMetadata().getName())
                                        .withUid(self.getMetadata().getUid())
                                        .endInvolvedObject()
                                        .build())
                        .create());
    }

    /// {@return the object, null when there is none or this release may not see it}
    private static <T> @Nullable T get(Supplier<? extends Resource<T>> object) throws IOException {
        try {
            return object.get().get();
        } catch (KubernetesClientException e) {
            if (e.getCode() == FORBIDDEN || e.getCode() == NOT_FOUND) {
                return null;
            }
            throw failure(e);
        }
    }

    private static void call(Supplier<?> request) throws IOException {
        try {
            Object _ = request.get();
        } catch (KubernetesClientException e) {
            throw failure(e);
        }
    }

    private static IOException failure(KubernetesClientException e) {
        return new IOException("Kubernetes: " + e.getMessage(), e);
    }

    @Override
    public void close() {
        client.close();
    }
}
