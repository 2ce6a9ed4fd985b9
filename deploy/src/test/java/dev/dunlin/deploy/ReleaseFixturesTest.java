// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.dunlin.cli.ClusterCtl;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.base.Terminal;
import dev.dunlin.controlplane.ControlPlane;
import dev.dunlin.controlplane.Options;
import dev.dunlin.controlplane.events.EventLog;
import dev.dunlin.controlplane.workflow.journal.WorkflowStore;
import dev.dunlin.controlplane.workflow.known.JournalCodec;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.server.Node;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Checkout;
import dev.dunlin.testkit.Io;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RespClient;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens the files of every release, and compares all data with what that release has answered. It is in this module because no other has
/// the node, the control plane and `clusterctl` in one process.
class ReleaseFixturesTest {
    private static final String RELEASES = "dev.dunlin.deploy.ReleaseFixture#releases";
    private static final String ALPHA_1 = "b5befc0";
    private static final ObjectMapper JSON = new ObjectMapper();

    /// A primary and its replica.
    private static final int MEMBERS = 2;

    @TempDir private Path temp;
    @AutoClose private final Opened<Node> nodes = new Opened<>();

    @Test
    void givenTheReleasesInTheManual_whenLookedUp_thenEachHasAFixture() throws IOException {
        List<String> commits =
                Pattern.compile("\\| ([0-9a-f]{7,8}) \\|")
                        .matcher(Files.readString(Checkout.path("docs/upgrade/upgrading.md")))
                        .results()
                        .map(row -> row.group(1))
                        .toList();

        assertThat(commits).isNotEmpty().isSubsetOf(ReleaseFixture.releases());
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void givenItsCluster_whenStarted_thenItHasAllDataAndFinishesTheInterruptedWorkflow(
            String release) throws Exception {
        var fixture = new ReleaseFixture(release, temp);
        JsonNode expected = fixture.expected();
        // They could stand in for an append-only file that is not read.
        for (Path dump : fixture.files("(?!.*set-aside).*/dump\\.rdb")) {
            Files.delete(dump);
        }

        startCluster(fixture);

        assertHasAllKeys(expected, MEMBERS);
        assertHasItsState(expected);
        assertFinishesTheWorkflow(fixture, expected.get("unfinished"));
    }

    /// The copies that a release has set aside are dump files too.
    @ParameterizedTest
    @MethodSource(RELEASES)
    void givenItsDumpFiles_whenLoaded_thenTheyHaveAllData(String release) throws Exception {
        var fixture = new ReleaseFixture(release, temp);

        for (Path dump : fixture.files(".*/dump\\.rdb")) {
            Path directory = Files.createTempDirectory(temp, "node");
            Files.copy(dump, directory.resolve("dump.rdb"));
            start(directory, Ports.free(), Map.of());
        }

        boolean setAside = !fixture.files(".*/set-aside/.*").isEmpty();
        JsonNode expected = fixture.expected();
        if (release.equals(ALPHA_1)) {
            // Its dumps have plain hashes, of RDB type 4. Only its append-only files have the TTLs
            // of fields.
            String read = "HPEXPIRETIME @ FIELDS 2 a b";
            expected.findParents(read).forEach(key -> ((ObjectNode) key).put(read, "-1 -1"));
        }
        assertHasAllKeys(expected, MEMBERS + (setAside ? 1 : 0));
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void givenItsBackupAndArchive_whenRestored_thenTheyHaveAllData(String release)
            throws Exception {
        var fixture = new ReleaseFixture(release, temp);

        for (String place : List.of("backups", "archive")) {
            if (Files.exists(fixture.path(place))) {
                int port = Ports.free();
                start(Files.createTempDirectory(temp, "node"), port, Map.of());
                List<String> time =
                        place.equals("archive") ? List.of("--to-time", "latest") : List.of();

                clusterctl("backup", place, "--verify");
                clusterctl("restore", place, time, "--seed", "127.0.0.1:" + port);

                assertHasAllKeys(fixture.expected(), 1);
                nodes.close();
            }
        }
    }

    /// The readers skip unknown fields and damaged events, so only a comparison shows that they have lost nothing.
    @ParameterizedTest
    @MethodSource(RELEASES)
    void givenItsJournalsAndEvents_whenRead_thenEveryFieldIsKept(String release) throws Exception {
        var fixture = new ReleaseFixture(release, temp);
        Path directory = fixture.path("cluster/controlplane");
        List<String> stored = records(fixture.files(".*/(events|stalls)\\.jsonl"));
        stored.sort(
                Comparator.comparingLong(
                        event -> Io.get(() -> JSON.readTree(event)).path("number").asLong()));
        stored.addAll(records(fixture.files(".*\\.journal")));

        List<Object> read =
                new ArrayList<>(new EventLog(directory).latest(_ -> true, Integer.MAX_VALUE));
        try (var store = new WorkflowStore(directory.resolve("workflows"))) {
            store.load().values().forEach(read::addAll);
        }

        assertThat(read).isNotEmpty().hasSameSizeAs(stored);
        for (int i = 0; i < stored.size(); i++) {
            assertKept(
                    "",
                    JSON.readTree(stored.get(i)),
                    JSON.readTree(JournalCodec.write(read.get(i))));
        }
    }

    private static List<String> records(List<Path> files) throws IOException {
        List<String> all = new ArrayList<>();
        for (Path file : files) {
            Files.readAllLines(file).forEach(line -> all.add(line.substring(line.indexOf('{'))));
        }
        return all;
    }

    private static void assertKept(String path, JsonNode stored, JsonNode read) {
        if (stored.isObject()) {
            stored.forEachEntry(
                    (name, value) -> assertKept(path + "/" + name, value, read.path(name)));
        } else if (stored.isArray()) {
            assertThat(read.size()).as(path).isEqualTo(stored.size());
            for (int i = 0; i < stored.size(); i++) {
                assertKept(path + "/" + i, stored.get(i), read.get(i));
            }
        } else if (!stored.isNull()) {
            assertThat(read.toString()).as(path).isEqualTo(stored.toString());
        }
    }

    private void start(Path directory, int port, Map<String, String> directives) throws Exception {
        var settings = new Settings();
        var all = new HashMap<>(directives);
        all.putAll(Map.of("dir", directory.toString(), "port", "" + port, "bind", "127.0.0.1"));
        for (var directive : all.entrySet()) {
            settings.parse(directive.getKey(), List.of(directive.getValue()));
        }
        settings.awaitsNews(false);
        nodes.keep(Node.start(settings, () -> {}))
                .ready()
                .get(Await.TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private void startCluster(ReleaseFixture fixture) throws Exception {
        var directives = new HashMap<>(fixture.state().directives());
        directives.put("cluster-enabled", "yes");
        directives.put("cluster-node-timeout", "" + fixture.state().nodeTimeoutMs());
        directives.put("repl-diskless-sync-delay", "0");
        directives.put("appendonly", "yes");
        if (fixture.state().appendfsync() != null) {
            directives.put("appendfsync", fixture.state().appendfsync());
        }
        for (Path nodesConf : fixture.files(".*/nodes\\.conf")) {
            Path directory = Objects.requireNonNull(nodesConf.getParent());
            start(directory, ReleaseFixture.ownPort(nodesConf), directives);
        }
        for (Node node : nodes) {
            Await.until(
                    "the node serves",
                    () ->
                            ask(node, "CLUSTER INFO").contains("cluster_state:ok")
                                    && !ask(node, "INFO replication")
                                            .contains("master_link_status:down"));
        }
    }

    /// Every key must be on `copies` of the nodes, with all its replies, and no node may have another key.
    private void assertHasAllKeys(JsonNode expected, int copies) throws IOException {
        JsonNode keys = expected.get("keys");
        var surplus = new TreeMap<String, Integer>();
        keys.forEachEntry((key, _) -> surplus.put(key, -copies));
        for (Node node : nodes) {
            try (var client = new RespClient(node.port())) {
                client.ask("READONLY");
                for (String key : client.call("KEYS", "*").lines().toList()) {
                    surplus.merge(key, 1, Integer::sum);
                    for (var read : keys.path(key).properties()) {
                        String command = read.getKey().replace("@", key);
                        assertThat(client.ask(command.split(" ", -1)))
                                .as(command)
                                .isEqualTo(read.getValue().asText());
                    }
                }
            }
        }
        surplus.values().removeIf(count -> count == 0);
        assertThat(surplus).as("the copies of keys that are missing or too many").isEmpty();
    }

    private void assertHasItsState(JsonNode expected) throws IOException {
        assertThat(nodes).hasSize(expected.get("nodes").size());
        for (Node node : nodes) {
            JsonNode fields = expected.get("nodes").required(ask(node, "CLUSTER MYID"));
            String info = ask(node, "INFO everything") + ask(node, "CLUSTER INFO");
            fields.forEachEntry((name, value) ->
                    assertThat(info.lines().filter(line -> line.startsWith(name + ":")))
                            .contains(name + ":" + value.asText()));
            for (var read : expected.get("configuration").properties()) {
                assertThat(ask(node, read.getKey()))
                        .as(read.getKey())
                        .isEqualTo(read.getValue().asText());
            }
        }
    }

    private void assertFinishesTheWorkflow(ReleaseFixture fixture, JsonNode unfinished)
            throws Exception {
        String[] flags =
                Programs.words(
                        List.of("--listen", "127.0.0.1:" + Ports.free()),
                        List.of("--data-dir", fixture.path("cluster/controlplane")),
                        List.of("--seeds", "127.0.0.1:" + nodes.getFirst().port()));
        try (var controlPlane =
                ControlPlane.listen(Options.parse(Map.of(), flags), Optional.empty())) {
            List<String> server = List.of("--server", "127.0.0.1:" + controlPlane.port());
            String id = unfinished.get("id").asText();

            clusterctl("workflow", "limit", id, "--slots-per-second", 0, server);
            clusterctl("workflow", "watch", id, "--timeout", Await.TIMEOUT_MS / 1000, server);

            assertThat(
                            clusterctl("workflow", "list", server)
                                    .lines()
                                    .filter(line -> line.startsWith("wf-")))
                    .hasSameSizeAs(fixture.files(".*\\.journal"))
                    .allMatch(line -> line.contains("SUCCEEDED"));
        }
        String owner =
                unfinished.get("to").asText() + " .* " + unfinished.get("slots").asText() + " .*";
        Await.until(
                "the slots have moved",
                () ->
                        ask(nodes.getFirst(), "CLUSTER NODES")
                                .lines()
                                .anyMatch(line -> line.matches(owner)));
    }

    private static String ask(Node node, String command) throws IOException {
        try (var client = new RespClient(node.port())) {
            return client.ask(command.split(" ", -1));
        }
    }

    /// Runs a command that must succeed. {@return what it prints}
    private String clusterctl(Object... words) {
        var output = new ByteArrayOutputStream();
        var printer = new PrintStream(output, true, UTF_8);
        var nobody = new BufferedReader(Reader.nullReader());
        int status =
                ClusterCtl.run(
                        new Terminal(nobody, printer, printer, false, false, false, false, 0),
                        new Environment(temp, temp, Map.of("XDG_STATE_HOME", temp.toString())),
                        Programs.words(words));
        assertThat(status).as(output.toString(UTF_8)).isZero();
        return output.toString(UTF_8);
    }
}
