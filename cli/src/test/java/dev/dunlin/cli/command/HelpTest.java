// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.Cli;
import dev.dunlin.cli.Golden;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.testkit.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HelpTest {
    @TempDir Path temp;

    /// Bound, but nothing listens there: connections are refused, and no other program can be met.
    @AutoClose private final Socket nobody = new Socket();

    private String closed = "";

    @BeforeEach
    void bind() throws IOException {
        nobody.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        closed = "127.0.0.1:" + nobody.getLocalPort();
    }

    @Test
    void givenNoCommand_whenRun_thenItSaysWhereToStart() throws IOException {
        var result = new Cli(temp).run();

        assertThat(result.status()).isEqualTo(ExitCode.USAGE.status());
        Golden.assertMatches("help.txt", result.out());
        assertThat(new Cli(temp).run("--help").out()).isEqualTo(result.out());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "up",
                "down",
                "create",
                "name",
                "status",
                "check",
                "support-bundle",
                "top",
                "big-keys",
                "locate",
                "events",
                "config",
                "user",
                "function",
                "scale",
                "replace-node",
                "drain",
                "uncordon",
                "restart",
                "call",
                "add-node",
                "remove-node",
                "reshard",
                "rebalance",
                "undo",
                "failover",
                "durability",
                "recover",
                "accept-data-loss",
                "context",
                "token",
                "set-aside",
                "workflow",
                "backup",
                "archive",
                "history",
                "rehearse",
                "standby",
                "restore",
                "import",
                "compare",
                "completion",
                "version"
            })
    void givenACommand_whenAskedForHelp_thenItTeachesWithExamples(String command)
            throws IOException {
        var result = new Cli(temp).run(command, "--help");

        assertThat(result.status()).isZero();
        assertThat(result.err()).isEmpty();
        if (!command.equals("version")) {
            assertThat(result.out()).contains("Examples:").contains("  clusterctl " + command);
        }
        Golden.assertMatches("help-" + command + ".txt", result.out());
    }

    @Test
    void givenAMistake_whenRun_thenTheExitIsTwoAndTheHelpIsNamed() {
        for (String[] args :
                new String[][] {
                    {"nonsense"},
                    {"status", "--nonsense"},
                    {"reshard", "--count", "3"},
                    {"reshard", "--to", "a:1"},
                    {"reshard", "--to", "a:1", "--slots", "99999"},
                    {"reshard", "--to", "a:1", "--slots", "5-x"},
                    {"failover", "a:1", "--force"},
                    {"durability", "safe"},
                    {"durability", "async", "--min-copies", "2"},
                    {"durability", "lossless", "--min-copies", "0"},
                    {"accept-loss"},
                    {"check", "--skip", "tls"},
                    {"check", "--production", "--fail-on", "error"},
                    {"archive"},
                    {"archive", "a", "--keep-days", "0"},
                    {"standby"},
                    {"standby", "status", "--undo"},
                    {"standby", "follow", "--seed", closed},
                    {"standby", "rejoin", "--seed", closed},
                    {"standby", "follow", "--from", closed, "--replace-standby"},
                    {"compare", "--limit", "0"},
                    {"compare", "--keys-per-second", "0"},
                    {"compare", "--seed", closed, "--database", "1"},
                    {"compare", "--seed", closed, "--from", closed, "--from-dir", "east"},
                    {"scale"},
                    {"config", "set"},
                    {"config", "set", "hz"},
                    {"user", "set", "app", "on >secret"},
                    {"function", "set", "missing.lua"},
                    {"restart", "--detach"},
                    {"events", "--seed", closed},
                    {"rebalance", "--by", "ops", "--spread-replicas"},
                    {"workflow", "watch"},
                    {"status", "-o", "xml"},
                    {"status", "--server", "127.0.0.1:99999"},
                    {"status", "--server", "nonsense"},
                    {"status", "--seed", "127.0.0.1:0"},
                    {"status", "--password-file", "missing"},
                    {"status", "--seed", closed, "--password-file", "missing"},
                    {"status", "--seed", closed, "--ask-password"},
                    {"up", "--set", "requirepass=secret"},
                    {"up", "--set", "port=1"},
                    {"up", "--port-base", "2147483647"}
                }) {
            var result = new Cli(temp).with("DUNLIN_SERVER", closed).run(args);

            assertThat(result.status()).as(String.join(" ", args)).isEqualTo(2);
            assertThat(result.out()).as(String.join(" ", args)).isEmpty();
            assertThat(result.err()).as(String.join(" ", args)).contains("next: clusterctl");
        }
    }

    @Test
    void givenAPasswordInSet_whenRun_thenTheNextStepSetsThatPassword() {
        assertThat(mistake("up", "--set", "requirepass=secret")).contains("--password-file");
        assertThat(mistake("up", "--set", "sentinel-password=secret"))
                .contains("--set include=", "sentinel-password PASSWORD")
                .doesNotContain("secret");
    }

    @Test
    void givenATypingMistake_whenRun_thenTheRightWordIsSuggested() {
        assertThat(mistake("stauts")).contains("command stauts").contains("did you mean: status");
        assertThat(mistake("down", "--wip")).contains("did you mean: --wipe");
        assertThat(mistake("reshard", "--frm", "a:1"))
                .contains("unknown option --frm")
                .contains("did you mean: --from");
        assertThat(mistake("remove", "a:1")).contains("did you mean: remove-node");
        assertThat(mistake("qqq")).doesNotContain("did you mean");
        assertThat(mistake("restore", "backups", "@absent.args"))
                .contains("there is no file absent.args");
    }

    @Test
    void givenHelpAsACommandOrAPortAsASeed_whenRun_thenTheRightThingIsShown() {
        assertThat(new Cli(temp).run("help", "backup"))
                .isEqualTo(new Cli(temp).run("backup", "--help"));
        assertThat(mistake("status", "--seed", "26004")).contains("--seed 127.0.0.1:26004");
    }

    private String mistake(String... args) {
        var result = new Cli(temp).run(args);
        assertThat(result.status()).isEqualTo(ExitCode.USAGE.status());
        return result.err();
    }

    @Test
    void givenHelpForCompletion_whenRead_thenItNamesTheFileThatZshLooksFor() {
        assertThat(new Cli(temp).run("completion", "--help").out())
                .contains("\"${fpath[1]}/_clusterctl\"");
        assertThat(new Cli(temp).run("completion", "zsh").out()).startsWith("#compdef clusterctl");
    }

    @Test
    void givenNoControlPlane_whenAsked_thenTheExitIsNineAndTheNextCommandIsThere() {
        var result = new Cli(temp).run("status", "--server", closed);

        assertThat(result.status()).isEqualTo(ExitCode.UNREACHABLE.status());
        assertThat(result.out()).isEmpty();
        assertThat(result.err())
                .contains("no control plane answers at " + closed)
                .contains("next: clusterctl up");
    }

    /// What a Redis node says when it is taken for a control plane.
    @Test
    void givenAnotherProgramAtTheAddress_whenAsked_thenOneLineSaysSo() throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual()
                    .start(() -> {
                        try (var socket = server.accept()) {
                            socket.getOutputStream()
                                    .write("-ERR unknown command\r\n".getBytes(UTF_8));
                            var _ = socket.getInputStream().readAllBytes();
                        } catch (IOException _) {
                            // The client has gone.
                        }
                    });
            String address = "127.0.0.1:" + server.getLocalPort();

            var result = new Cli(temp).run("status", "--server", address);

            assertThat(result.status()).isEqualTo(ExitCode.UNREACHABLE.status());
            assertThat(result.err())
                    .startsWith("error: " + address + " is not a control plane")
                    .contains("--seed " + address)
                    .hasLineCount(3);
        }
    }

    @Test
    void givenNoCluster_whenStopped_thenTheExitIsThree() {
        var result = new Cli(temp).run("down");

        assertThat(result.status()).isEqualTo(ExitCode.NOT_FOUND.status());
        assertThat(result.err()).contains("there is no cluster in");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "zsh", "fish"})
    void givenAShell_whenCompletionIsPrinted_thenTheShellCanReadIt(String shell) throws Exception {
        var result = new Cli(temp).run("completion", shell);

        assertThat(result.status()).isZero();
        for (String word : new String[] {"rebalance", "remove-node", "dry-run", "threshold"}) {
            assertThat(result.out()).as(shell).contains(word);
        }
        assertThat(result.out()).doesNotContainPattern("(?<!--no-wait-|-l no-wait-)warm-up");
        Path script = temp.resolve("completion." + shell);
        Files.writeString(script, result.out());
        Path program = Path.of("/usr/bin", shell);
        if (Files.isExecutable(program)) {
            String noExecution = shell.equals("fish") ? "--no-execute" : "-n";
            assertThat(Programs.run(program, noExecution, script)).isEmpty();
        } else if (shell.equals("zsh")) {
            // zsh is not installed, so only check that the braces are balanced.
            assertThat(result.out().chars().filter(c -> c == '{').count())
                    .isEqualTo(result.out().chars().filter(c -> c == '}').count());
        }
    }
}
