// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import dev.dunlin.testkit.Io;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.dataformat.yaml.YAMLMapper;

/// The chart as a real Helm renders it, with its objects read into Kubernetes's own classes.
///
/// A field that Kubernetes does not know is an error here; the API server would drop it or refuse the object.
final class Chart {
    static final Path FOLDER = Path.of("helm/dunlin");
    static final String RELEASE = "orders-db";
    static final String NAMESPACE = "shop";

    private static final Path WITH_SECRETS =
            Io.get(() ->
                    copyWithout(
                            "helm.sh/hook: pre-.*",
                            Files.createTempDirectory(Path.of("target"), "chart")));

    private static final Map<String, Class<? extends HasMetadata>> KINDS =
            Map.ofEntries(
                    Map.entry("apps/v1/Deployment", Deployment.class),
                    Map.entry("batch/v1/CronJob", CronJob.class),
                    Map.entry("batch/v1/Job", Job.class),
                    Map.entry("v1/ConfigMap", ConfigMap.class),
                    Map.entry("v1/Secret", Secret.class),
                    Map.entry("v1/Service", Service.class),
                    Map.entry("v1/ServiceAccount", ServiceAccount.class),
                    Map.entry("apps/v1/StatefulSet", StatefulSet.class),
                    Map.entry("v1/Pod", Pod.class),
                    Map.entry("rbac.authorization.k8s.io/v1/Role", Role.class),
                    Map.entry("rbac.authorization.k8s.io/v1/RoleBinding", RoleBinding.class),
                    Map.entry("networking.k8s.io/v1/NetworkPolicy", NetworkPolicy.class),
                    Map.entry("policy/v1/PodDisruptionBudget", PodDisruptionBudget.class));

    /// Kinds that other projects add to Kubernetes. Their fields are not checked.
    private static final Set<String> CUSTOM_KINDS =
            Set.of(
                    "cert-manager.io/v1/Certificate",
                    "monitoring.coreos.com/v1/ServiceMonitor",
                    "monitoring.coreos.com/v1/PrometheusRule");

    private static final ObjectMapper LENIENT = new ObjectMapper();
    private static final ObjectMapper STRICT =
            YAMLMapper.builder()
                    .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .addModule(new SimpleModule().setDeserializerModifier(new NoUnknownFields()))
                    .build();

    private final List<HasMetadata> objects;

    private Chart(List<HasMetadata> objects) {
        this.objects = objects;
    }

    /// {@return the chart rendered with `values`, a file of this module's test resources}
    static Chart rendered(String values) {
        return helm(values).render();
    }

    /// A Helm command to which a test can add values; calling it throws Helm's error message.
    ///
    /// It renders all that an installation creates, the generated Secrets included.
    static HelmTemplate helm(String values) {
        return helm(WITH_SECRETS, values);
    }

    /// Renders what Helm stores as a revision, and applies again in a rollback.
    static HelmTemplate revision(String values) {
        return helm(FOLDER, values);
    }

    /// Also renders all other hooks, such as the pod of `helm test`.
    static HelmTemplate withTestPod(String values, Path temp) throws IOException {
        return helm(copyWithout("helm.sh/hook: .*", temp), values);
    }

    private static HelmTemplate helm(Path chart, String values) {
        return new HelmTemplate(chart, RELEASE, NAMESPACE)
                .withValuesFile(Path.of("src/test/resources/values", values));
    }

    /// The library leaves hooks out. In this copy of the chart, those that match `hooks` are ordinary objects.
    private static Path copyWithout(String hooks, Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(FOLDER)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = directory.resolve(file);
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, Files.readString(file).replaceAll(hooks, ""));
            }
        }
        return directory.resolve(FOLDER);
    }

    static LintResult lint() {
        return new Helm(FOLDER).lint().strict().call();
    }

    /// {@return the objects of rendered `manifests`}
    ///
    /// @throws JacksonException at the first field or kind that Kubernetes does not know
    static Chart strict(String manifests) throws JacksonException {

        List<HasMetadata> objects = new ArrayList<>();
        for (String document : manifests.split("(?m)^---\\s*$", -1)) {
            JsonNode tree = STRICT.readTree(document);
            if (tree == null || tree.isMissingNode() || tree.isNull()) {
                continue;
            }
            String kind = tree.path("apiVersion").asString() + "/" + tree.path("kind").asString();
            if (CUSTOM_KINDS.contains(kind)) {
                objects.add(LENIENT.treeToValue(tree, GenericKubernetesResource.class));
                continue;
            }
            Class<? extends HasMetadata> type = KINDS.get(kind);
            if (type == null) {
                throw new IllegalArgumentException("no such kind: " + kind);
            }
            objects.add(STRICT.treeToValue(tree, type));
        }
        return new Chart(List.copyOf(objects));
    }

    List<HasMetadata> objects() {
        return objects;
    }

    <T extends HasMetadata> List<T> all(Class<T> type) {
        return objects.stream().filter(type::isInstance).map(type::cast).toList();
    }

    <T extends HasMetadata> T named(Class<T> type, String name) {
        return all(type).stream()
                .filter(object -> object.getMetadata().getName().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + type.getSimpleName() + " " + name));
    }

    JsonNode custom(String kind) {
        return LENIENT.valueToTree(
                objects.stream()
                        .filter(object -> object.getKind().equals(kind))
                        .findFirst()
                        .orElseThrow());
    }

    /// {@return the ConfigMaps and Secrets, for [HelmTemplate#given]}
    Map<String, String> stored() {
        return byPath(object -> object instanceof ConfigMap || object instanceof Secret);
    }

    /// {@return all objects, for [HelmTemplate#given]}
    Map<String, String> running() {
        return byPath(_ -> true);
    }

    private Map<String, String> byPath(Predicate<HasMetadata> wanted) {
        Map<String, String> json = new HashMap<>();
        for (HasMetadata object : objects.stream().filter(wanted).toList()) {
            String version = object.getApiVersion();
            String path =
                    "/%s/%s/namespaces/%s/%s/%s"
                            .formatted(
                                    version.contains("/") ? "apis" : "api",
                                    version,
                                    NAMESPACE,
                                    object.getPlural(),
                                    object.getMetadata().getName());
            json.put(path, Serialization.asJson(object));
        }
        return json;
    }

    /// The StatefulSets of nodes, in the shards' order.
    List<StatefulSet> shards() {
        return all(StatefulSet.class).stream()
                .filter(set -> set.getMetadata().getLabels().containsKey("dunlin.io/shard"))
                .toList();
    }

    static PodSpec pod(StatefulSet set) {
        return set.getSpec().getTemplate().getSpec();
    }

    static Container container(StatefulSet set) {
        return pod(set).getContainers().getFirst();
    }

    /// The model's classes collect unknown fields in a map; without that map they are errors.
    private static final class NoUnknownFields extends ValueDeserializerModifier {
        @Override
        public BeanDeserializerBuilder updateBuilder(
                DeserializationConfig config,
                BeanDescription.Supplier description,
                BeanDeserializerBuilder builder) {
            builder.setAnySetter(null);
            return builder;
        }
    }
}
