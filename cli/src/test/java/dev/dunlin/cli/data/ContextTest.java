// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.Cli;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.command.Commands;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.controlplane.ControlPlane;
import dev.dunlin.controlplane.Options;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Two clusters with the same password, so that a login that goes to the wrong one shows.
@SystemTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class ContextTest {
    private static final String PASSWORD = "password-of-the-context";
    private static final String TOKEN = "token-of-the-context".repeat(2);

    /// A valid line for each command that connects. ADDRESS is a node.
    private static final List<String> CONNECTING =
            List.of(
                    """
                    name x; token; status; check; check --production; events; top; big-keys; locate k; support-bundle -;
                    config set hz=11 -y; user set u on -y; function get; durability lossless -y; call FLUSHALL -y;
                    scale --shards 2 -y; add-node ADDRESS -y; remove-node ADDRESS -y; reshard --to ADDRESS --count 1 -y;
                    rebalance -y; undo wf-000001 -y; failover ADDRESS -y; drain ADDRESS -y; uncordon ADDRESS -y;
                    restart --exec true -y; replace-node ADDRESS ADDRESS -y; workflow cancel wf-000001;
                    backup more; archive log; rehearse backups; standby end -y; standby promote -y;
                    standby follow --from-context other; import --from-context other --flush -y; import --release-times;
                    recover -y; recover --from backups -y; restore backups --flush -y; restore backups --only-config -y;
                    compare; compare --from-context other; set-aside list; set-aside delete ADDRESS copy -y; accept-data-loss ADDRESS -y
                    """
                            .strip()
                            .split(";\\s", -1));

    private static final List<String> NOT_CONNECTING = List.of("up", "down", "create", "history");
    private static final List<String> WITHOUT_CLUSTER =
            List.of("context", "completion", "complete-nodes", "version", "warm-up");

    private Path temp;
    private TestServers shop;
    private TestServers other;
    private ControlPlane controlPlane;
    private String server;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        temp = directory;
        shop = TestServers.ofOneShard(temp);
        other = TestServers.ofOneShard(temp);
        for (TestServers each : List.of(shop, other)) {
            Await.until(
                    "it has an id", () -> each.at(0, "CLUSTER", "INFO").contains("cluster_id:"));
            each.run("SET port " + each.port(0), "CONFIG SET requirepass " + PASSWORD);
        }
        Files.writeString(temp.resolve("password"), PASSWORD);
        Files.writeString(temp.resolve("token"), "admin root " + TOKEN);
        controlPlane =
                ControlPlane.listen(
                        Options.parse(
                                Map.of(),
                                Programs.words(
                                        List.of(
                                                "--listen",
                                                "127.0.0.1:0",
                                                "--data-dir",
                                                temp.resolve("journal")),
                                        List.of(
                                                "--seeds",
                                                shop.address(),
                                                "--token-file",
                                                temp.resolve("token")),
                                        List.of("--password-file", temp.resolve("password")))),
                        Optional.empty());
        server = " --server 127.0.0.1:" + controlPlane.port() + " --token-file token";
        run(0, "context set shop" + server + nodes(shop));
        run(0, "context set other" + nodes(other));
        run(0, "context set stale --cluster-id " + "f".repeat(40) + server + nodes(shop));
        run(0, "backup backups --context other");
    }

    @AfterAll
    void stop() throws IOException {
        try (var _ = shop;
                var _ = other) {
            controlPlane.close();
        }
    }

    private static String nodes(TestServers servers) {
        return " --seed " + servers.address() + " --password-file password";
    }

    private Cli cli() {
        return new Cli(temp)
                .with("XDG_CONFIG_HOME", temp.resolve("config").toString())
                .with("XDG_STATE_HOME", temp.toString());
    }

    private String run(int status, String line) {
        return run(cli(), status, line);
    }

    private String run(Cli cli, int status, String line) {
        Cli.Result result = cli.run(line.replace("ADDRESS", shop.address()).split(" ", -1));
        String output = result.out() + result.err();
        assertThat(result.status()).as("%s: %s", line, output).isEqualTo(status);
        assertThat(output).doesNotContain(PASSWORD, TOKEN);
        return output;
    }

    private Session session() {
        return new Session(
                Cli.unattended(OutputStream.nullOutputStream()),
                new Environment(
                        temp, temp, Map.of("XDG_CONFIG_HOME", temp.resolve("config").toString())));
    }

    List<String> connecting() {
        return CONNECTING;
    }

    @Test
    void givenAllCommands_whenListed_thenEachIsTriedHereAndTakesAContext() {
        var tried =
                Stream.concat(
                                CONNECTING.stream().map(line -> line.split(" ", 2)[0]),
                                NOT_CONNECTING.stream())
                        .toList();
        for (CommandLine command : Commands.commandLine(session()).getSubcommands().values()) {
            assertThat(command.getCommandName())
                    .isIn(
                            command.getCommandSpec().findOption("--context") == null
                                    ? WITHOUT_CLUSTER
                                    : tried);
        }
    }

    @ParameterizedTest
    @MethodSource("connecting")
    void givenAContextWhoseAddressesLeadToAnotherCluster_whenACommandRuns_thenItIsRefused(
            String line) throws IOException {
        assertThat(run(cli().with("DUNLIN_CONTEXT", "stale"), 4, line))
                .contains("ffffffff", "another cluster");
        assertThat(shop.run("GET port")).isEqualTo(String.valueOf(shop.port(0)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--context shop",
                "--context shop --no-control-plane --user u",
                "--seed a:1 --password-file p --node-tls-ca c",
                "--dir d"
            })
    void givenAConnection_whenEachCommandIsAdvised_thenItParsesAndHasThatConnection(
            String options) {
        Session session = session();
        CommandLine root = Commands.commandLine(session);
        session.begin(
                root.parseArgs(("check " + options).split(" ", -1)).subcommand(),
                name ->
                        Optional.ofNullable(root.getSubcommands().get(name))
                                .map(CommandLine::getCommandSpec));
        for (String line : CONNECTING) {
            String advised = session.terminal().remedies().sentence(Advice.clusterctl(line));

            assertThat(advised).contains(options);
            assertThat(root.parseArgs(advised.replace("clusterctl ", "").split(" ", -1)).errors())
                    .isEmpty();
        }
    }

    @Test
    void givenAFinding_whenItsRemedyIsPastedIntoAnotherShell_thenItRepairsThatCluster()
            throws IOException {
        for (String options : List.of("", " --no-control-plane", server, nodes(shop))) {
            shop.run("CONFIG SET min-replicas-to-write 1");
            String remedy =
                    run(cli().with("DUNLIN_CONTEXT", "shop"), 5, "check" + options)
                            .lines()
                            .filter(line ->
                                    line.contains("next: clusterctl config set min-replicas"))
                            .findFirst()
                            .orElseThrow();

            run(
                    cli().with("DUNLIN_CONTEXT", "other"),
                    0,
                    remedy.replaceFirst(".*clusterctl ", "") + " --yes");

            assertThat(shop.run("SET k v")).isEqualTo("OK");
        }
        assertThat(run(5, "check --production" + server))
                .contains("clusterctl backup PLACE --seed " + shop.address());
    }

    @Test
    void givenAContext_whenACommandNamesAnotherAddress_thenThatGetsNoSecret() {
        String address = other.address();

        assertThat(run(7, "backup b --context shop --seed " + address))
                .contains("is ignored", "NOAUTH");
        assertThat(run(7, "import --context shop --merge --from " + address)).contains("NOAUTH");
        assertThat(run(7, "standby status --context shop --from " + address)).contains("NOAUTH");
        assertThat(run(7, "standby status --from-context shop --seed " + address))
                .contains("NOAUTH");
        assertThat(run(7, "standby status --context shop --from-context other --from " + address))
                .contains("NOAUTH");
        assertThat(run(4, "set-aside list --context shop " + address)).contains("does not know");
        run(0, "set-aside list --context shop ADDRESS");
        run(7, "create --context shop --replicas 0 " + address);
        run(7, "status --context shop --server 127.0.0.1:" + controlPlane.port());
        run(0, "standby status --context shop --from-context other");
        run(4, "import --context other --from-context stale --flush --yes");
    }

    @Test
    void givenVariablesOfAnotherCluster_whenAContextIsUsed_thenTheyDoNotCount() {
        Cli cli =
                cli().with("DUNLIN_SERVER", other.address())
                        .with("DUNLIN_USER", "nobody")
                        .with("DUNLIN_TLS_CA", "missing");

        run(cli, 0, "--context shop status");
        run(cli, 0, "set-aside list --context shop");
        assertThat(run(cli, 0, "complete-nodes -- --context other")).isEmpty();
        assertThat(run(cli, 2, "status --context=")).contains("a context's name");
        assertThat(run(cli.with("DUNLIN_CONTEXT", "shop"), 2, "status")).contains("both");
        assertThat(run(cli().with("DUNLIN_CONTEXT", "shop"), 2, "down --wipe --yes"))
                .contains("--dir");
        run(4, "call FLUSHALL -y --context stale --no-control-plane");
    }

    @Test
    void givenAName_whenItIsSetAndDeleted_thenItStandsForOneCluster() {
        assertThat(run(4, "context set new" + server + nodes(other)))
                .contains("different clusters");
        run(0, "context set new" + server);
        assertThat(run(2, "backup b --context new")).contains("--seed HOST:PORT");
        assertThat(run(4, "context set new" + nodes(other))).contains("--replace");
        run(0, "context set new --replace" + nodes(other));
        assertThat(run(0, "context show new")).contains(temp + "/password").doesNotContain("token");
        assertThat(run(0, "context list -o json")).contains("\"new\"", "\"shop\"");
        run(0, "context delete new");
        run(3, "status --context new");
        run(2, "context delete ../../../password");
    }
}
