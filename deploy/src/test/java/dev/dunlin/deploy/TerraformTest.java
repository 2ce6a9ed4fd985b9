// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.bertramlabs.plugins.hcl4j.HCLParser;
import com.bertramlabs.plugins.hcl4j.HCLParserException;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/// Checks what can be checked of the Terraform module without Terraform: its files parse, its names agree, and the
/// chart accepts the values that it passes on. `terraform/check` checks format, types and the provider's schema.
class TerraformTest {
    private static final Path MODULE = Path.of("terraform");
    private static final Pattern USE = Pattern.compile("\\bvar\\.([a-z_]+)");
    private static final ObjectMapper YAML = new YAMLMapper();

    @TempDir private Path temp;

    @Test
    void givenEveryFile_whenParsed_thenItIsTerraform() throws IOException {
        try (Stream<Path> files = Files.walk(MODULE)) {
            List<Path> sources = files.filter(file -> file.toString().endsWith(".tf")).toList();
            assertThat(sources).hasSizeGreaterThanOrEqualTo(5);
            assertThat(sources)
                    .allSatisfy(file ->
                            assertThatCode(() -> parse(file))
                                    .as("%s", file)
                                    .doesNotThrowAnyException());
        }
    }

    @Test
    void givenTheVariables_whenUsed_thenEachIsDeclaredDescribedTypedAndNeeded() throws IOException {
        Map<String, Object> variables = block(parse(MODULE.resolve("variables.tf")), "variable");
        Set<String> used = new TreeSet<>();
        for (String file : List.of("main.tf", "outputs.tf")) {
            USE.matcher(Files.readString(MODULE.resolve(file)))
                    .results()
                    .forEach(use -> used.add(use.group(1)));
        }

        assertThat(new TreeSet<>(variables.keySet())).isEqualTo(used);
        assertThat(variables)
                .allSatisfy((name, variable) ->
                        assertThat(map(variable))
                                .as("%s", name)
                                .containsKeys("description", "type", "default"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"minimal", "production"})
    void givenAnExample_whenItCallsTheModule_thenItSetsOnlyWhatThereIs(String example)
            throws IOException {
        Map<String, Object> call = call(example);
        Set<String> variables = block(parse(MODULE.resolve("variables.tf")), "variable").keySet();

        call.remove("source");
        assertThat(variables).containsAll(call.keySet());
    }

    @Test
    void givenOnlyDefaults_whenTheModuleFillsTheChart_thenTheChartTakesThem() throws IOException {
        HelmTemplate helm = helmWith(defaults());

        Chart chart = helm.render();

        assertThat(chart.shards())
                .extracting(set -> set.getMetadata().getName())
                .containsExactly("dunlin-shard-0", "dunlin-shard-1", "dunlin-shard-2");
    }

    @Test
    void givenTheDefaults_whenComparedWithTheCharts_thenBothMeanTheSameCluster()
            throws IOException {
        JsonNode chart = YAML.readTree(Chart.FOLDER.resolve("values.yaml").toFile());
        Map<String, Object> cluster = map(defaults().get("cluster"));

        assertThat(cluster)
                .containsEntry("shards", chart.at("/cluster/shards").asInt())
                .containsEntry("replicas", chart.at("/cluster/replicas").asInt())
                .containsEntry("acceptNoReplica", false);
        assertThat(YAML.<JsonNode>valueToTree(map(defaults().get("resources"))))
                .isEqualTo(chart.get("resources"));
    }

    @Test
    void givenKeepShardsIsFalse_whenTheModuleFillsTheChart_thenDestroyLeavesNoObject()
            throws IOException {
        HelmTemplate helm = helmWith(values(Map.of("keep_shards", false)));

        assertThat(helm.call()).doesNotContain("helm.sh/resource-policy");
    }

    @Test
    void givenTheProductionExample_whenRendered_thenItHasThreeZonesTlsBackupsAndMonitoring()
            throws IOException {
        Path example = MODULE.resolve("examples/production");
        Map<String, Object> inputs = block(parse(example.resolve("variables.tf")), "variable");
        String extra =
                Pattern.compile("\\$\\{(\\w+)}")
                        .matcher(Files.readString(example.resolve("values.yaml.tftpl")))
                        .replaceAll(use -> {
                            assertThat(inputs).containsKey(use.group(1));
                            return use.group(1).equals("backup_url") ? "s3://safe" : "given";
                        });
        HelmTemplate helm =
                helmWith(
                        values(
                                Map.of(
                                        "replicas",
                                        requireNonNull(call("production").get("replicas")))));

        Chart chart =
                helm.withValuesFile(Files.writeString(temp.resolve("extra.yaml"), extra)).render();

        assertThat(chart.shards())
                .allSatisfy(set -> {
                    assertThat(set.getSpec().getReplicas()).isEqualTo(3);
                    assertThat(Chart.pod(set).getTopologySpreadConstraints())
                            .map(spread ->
                                    spread.getTopologyKey() + " " + spread.getWhenUnsatisfiable())
                            .containsExactly("topology.kubernetes.io/zone DoNotSchedule");
                });
        assertThat(chart.objects())
                .map(object -> object.getKind() + " " + object.getMetadata().getName())
                .contains(
                        "Certificate dunlin",
                        "CronJob dunlin-backup",
                        "ServiceAccount dunlin-backup",
                        "ServiceMonitor dunlin",
                        "PrometheusRule dunlin");
    }

    @Test
    void givenTheExampleWithTwoRegions_whenRendered_thenItHasAFollowerAndAnArchiver()
            throws IOException {
        String extra =
                Files.readString(MODULE.resolve("examples/two-regions/values.yaml.tftpl"))
                        .replace("${active}", "true")
                        .replace("${backup_url}", "s3://safe")
                        .replace("${backup_region}", "us-west-2")
                        .replace("${archive_directory}", "archive")
                        .replaceAll("\\$\\{(other_)?host}", "example.com");

        Chart chart =
                helmWith(defaults())
                        .withValuesFile(Files.writeString(temp.resolve("extra.yaml"), extra))
                        .render();

        assertThat(chart.objects())
                .map(object -> object.getKind() + " " + object.getMetadata().getName())
                .contains(
                        "Deployment dunlin-standby",
                        "Deployment dunlin-archive",
                        "CronJob dunlin-rehearsal",
                        "Service dunlin-external");
        var archiver = chart.named(Deployment.class, "dunlin-archive").getSpec().getTemplate();
        assertThat(archiver.getSpec().getContainers().getFirst().getEnv())
                .contains(new EnvVar("AWS_REGION", "us-west-2", null));
    }

    private HelmTemplate helmWith(Map<String, Object> values) throws IOException {
        Path file = temp.resolve("values.yaml");
        YAML.writeValue(file.toFile(), values);
        return Chart.helm("default.yaml").withValuesFile(file);
    }

    /// {@return the arguments that an example gives to the module}
    private static Map<String, Object> call(String example) throws IOException {
        Path file = MODULE.resolve("examples").resolve(example).resolve("main.tf");
        return block(block(parse(file), "module"), "dunlin");
    }

    /// What `local.values` is when every variable has its default.
    private static Map<String, Object> defaults() throws IOException {
        return values(Map.of());
    }

    /// What `local.values` is when these variables are set.
    private static Map<String, Object> values(Map<String, Object> set) throws IOException {
        Map<String, Object> variables = block(parse(MODULE.resolve("variables.tf")), "variable");
        set.forEach((name, value) -> block(variables, name).put("default", value));
        Map<String, Object> locals = block(parse(MODULE.resolve("main.tf")), "locals");
        return map(filled(block(locals, "values"), variables));
    }

    private static Object filled(Object value, Map<String, Object> variables) {
        if (value instanceof Map<?, ?> entries) {
            Map<String, Object> result = new LinkedHashMap<>();
            entries.forEach((key, each) -> result.put((String) key, filled(each, variables)));
            return result;
        }
        // The parser keeps the use of a variable as an object, which prints as it was written.
        var use = USE.matcher(value.toString());
        if (!use.matches()) {
            return value;
        }
        Object standard = requireNonNull(block(variables, use.group(1)).get("default"));
        return standard instanceof Double number ? (Object) number.intValue() : standard;
    }

    private static Map<String, Object> parse(Path file) throws IOException {
        try {
            return new HCLParser().parse(Files.readString(file));
        } catch (HCLParserException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    private static Map<String, Object> block(Map<String, Object> file, String name) {
        return map(file.get(name));
    }

    @SuppressWarnings("unchecked") // The parser's maps have names as keys.
    private static Map<String, Object> map(@Nullable Object value) {
        assertThat(value).isInstanceOf(Map.class);
        return (Map<String, Object>) requireNonNull(value);
    }
}
