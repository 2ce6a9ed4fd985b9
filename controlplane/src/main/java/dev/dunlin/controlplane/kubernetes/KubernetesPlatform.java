// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.kubernetes;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.reconcile.Layout;
import dev.dunlin.controlplane.reconcile.Platform;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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

    private static final String MANAGER = "dunlin-control-plane";

    /// The annotation with the number of pods that a shard is to have. The chart does not lower `replicas` itself.
    private static final String PODS = "dunlin.io/pods";

    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;

    private final KubernetesClient client;
    private final String namespace;
    private final ShardNames names;
    private final Volumes volumes;
    private final AddedPods addedPods;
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
        this.volumes = new Volumes(client, namespace, clockNs);
        this.addedPods = new AddedPods(client, namespace, names);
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
        String unsettled = "";
        for (int shard = 0; shard < layout.shards().size(); shard++) {
            try {
                StatefulSet set = statefulSet(shard);
                if (set == null) {
                    warnings.add(
                            "StatefulSet "
                                    + names.shard(shard)
                                    + " is missing; helm upgrade brings it back");
                } else {
                    sets.add(set);
                }
            } catch (Forbidden _) {
                // This must not stop the repair of the cluster, which needs no Kubernetes objects.
                unsettled =
                        "the control plane may not read StatefulSet "
                                + names.shard(shard)
                                + "; if the Role or RoleBinding of that name is missing, helm upgrade brings it back";
                warnings.add(unsettled);
            }
        }
        var outdated = new HashSet<HostPort>();
        for (StatefulSet set : sets) {
            volumes.grow(set).ifPresent(warnings::add);
        }
        boolean rolling = sets.stream().anyMatch(set -> isOrdered(set) && !isUpToDate(set));
        for (HostPort place : rolling ? layout.places() : List.<HostPort>of()) {
            String name = ShardNames.pod(place);
            try {
                Pod pod = get(() -> client.pods().inNamespace(namespace).withName(name));
                if (pod == null || pod.getMetadata().getDeletionTimestamp() != null) {
                    unsettled = name + " is being restarted";
                } else if (isOld(pod, sets)) {
                    outdated.add(place);
                }
            } catch (Forbidden _) {
                unsettled =
                        "the control plane may not read pod "
                                + name
                                + "; helm upgrade restores its Role";
            }
        }
        for (StatefulSet set : sets) {
            if (unsettled.isEmpty() && !isAvailable(set)) {
                unsettled = "pods of " + set.getMetadata().getName() + " are not available yet";
            }
        }
        Set<String> added = addedPods.provisional(sets, warnings::add);
        Set<HostPort> provisional =
                layout.places().stream()
                        .filter(place -> added.contains(ShardNames.pod(place)))
                        .collect(Collectors.toSet());
        return new Facts(
                outdated,
                provisional,
                unsettled,
                surplus(layout).or(() -> surplusPods(layout, sets)),
                warnings);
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
        for (int shard = layout.shards().size(); isLeftOver(shard); shard++) {
            last = shard;
        }
        return last < 0
                ? Optional.empty()
                : Optional.of(new Surplus(last, names.hosts(last, 0, layout), 0));
    }

    /// A StatefulSet is also larger than the layout right after `cluster.replicas` was raised. Its annotation then differs from the layout.
    private Optional<Surplus> surplusPods(Layout layout, List<StatefulSet> sets) {
        int wanted = layout.shards().getFirst().size();
        return sets.stream()
                .filter(set -> isToShrink(set, wanted))
                .map(set -> names.number(set.getMetadata().getName()))
                .map(shard -> new Surplus(shard, names.hosts(shard, wanted, layout), wanted))
                .findFirst();
    }

    private static boolean isToShrink(StatefulSet set, int pods) {
        return set.getSpec().getReplicas() > pods
                && Integer.toString(pods).equals(annotation(set, PODS));
    }

    private boolean isLeftOver(int shard) throws IOException {
        try {
            return statefulSet(shard) != null;
        } catch (Forbidden _) {
            // Only shards that exist have a Role, so this is the usual answer for one that does
            // not.
            return false;
        }
    }

    /// Evicts a pod that is ready, so that the nodes' disruption budget applies. Any other pod is
    /// deleted: the budget does not count it, but would refuse its eviction for as long as another
    /// pod cannot start.
    @Override
    public void restart(HostPort place) throws IOException {
        String name = ShardNames.pod(place);
        Pod pod = get(() -> client.pods().inNamespace(namespace).withName(name));
        if (pod == null) {
            return;
        }
        if (Readiness.isPodReady(pod)) {
            evict(name);
        } else {
            call(() -> client.pods().inNamespace(namespace).withName(name).delete());
        }
    }

    private void evict(String pod) throws IOException {
        // The client would retry a refused eviction, when the reasons to choose this pod may no
        // longer hold.
        var once =
                new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                        .withRequestRetryBackoffLimit(0)
                        .build();
        var eviction =
                new EvictionBuilder()
                        .withNewMetadata()
                        .withName(pod)
                        .withNamespace(namespace)
                        .endMetadata()
                        .build();
        try {
            if (client.newClient(once)
                    .adapt(KubernetesClient.class)
                    .pods()
                    .inNamespace(namespace)
                    .withName(pod)
                    .evict(eviction)) {
                return;
            }
        } catch (KubernetesClientException e) {
            throw failure(e);
        }
        throw new NotNow("the disruption budget does not allow a restart of " + pod + " yet");
    }

    /// Ends the pods first, and deletes the rest only some time later. Until then the shard still
    /// counts as surplus, so this is called again.
    @Override
    public void drop(Surplus surplus) throws IOException {
        StatefulSet set = statefulSet(surplus.shard());
        if (set == null) {
            return;
        }
        if (surplus.staying() > 0) {
            if (isToShrink(set, surplus.staying())) {
                resize(set, surplus.staying());
            }
        } else if (set.getSpec().getReplicas() > 0) {
            emptySinceNs = null;
            resize(set, 0);
        } else if (orZero(set.getStatus().getReplicas()) == 0 && haveRefusedLongEnough()) {
            emptySinceNs = null;
            delete(set, surplus.shard());
        } else {
            disownFields(set);
        }
    }

    private void resize(StatefulSet set, int pods) throws IOException {
        disownFields(
                patch(
                        set,
                        "[{\"op\":\"replace\",\"path\":\"/spec/replicas\",\"value\":"
                                + pods
                                + "}]"));
    }

    /// Kubernetes records who changed a field. Helm 4 refuses to overwrite the field of another
    /// manager, so with that record it could not take the shard back.
    private void disownFields(StatefulSet set) throws IOException {
        var managers = set.getMetadata().getManagedFields();
        var others = managers.stream().filter(each -> !MANAGER.equals(each.getManager())).toList();
        if (others.size() < managers.size()) {
            // An entry cannot be removed by its index: each change of the status reorders them.
            patch(
                    set,
                    """
                    [{"op":"test","path":"/metadata/generation","value":%d},
                     {"op":"replace","path":"/metadata/managedFields","value":%s}]
                    """
                            .formatted(
                                    set.getMetadata().getGeneration(),
                                    client.getKubernetesSerialization().asJson(others)));
        }
    }

    private StatefulSet patch(StatefulSet set, String jsonPatch) throws IOException {
        var context =
                new PatchContext.Builder()
                        .withPatchType(PatchType.JSON)
                        .withFieldManager(MANAGER)
                        .build();
        try {
            return client.apps()
                    .statefulSets()
                    .inNamespace(namespace)
                    .withName(set.getMetadata().getName())
                    .patch(context, jsonPatch);
        } catch (KubernetesClientException e) {
            throw failure(e);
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
            own(owner, () -> client.services().inNamespace(namespace).withName(pod + "-external"));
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
                                        .withComponent(MANAGER)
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

    /// {@return the object, null when there is none}
    private static <T> @Nullable T get(Supplier<? extends Resource<T>> object) throws IOException {
        try {
            return object.get().get();
        } catch (KubernetesClientException e) {
            if (e.getCode() == NOT_FOUND) {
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
        String text = "Kubernetes: " + e.getMessage();
        return e.getCode() == FORBIDDEN ? new Forbidden(text, e) : new IOException(text, e);
    }

    /// No Role allows the request. This does not say whether the object exists.
    private static final class Forbidden extends IOException {
        Forbidden(String text, Throwable cause) {
            super(text, cause);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
