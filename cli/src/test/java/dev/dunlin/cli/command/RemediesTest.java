// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdviceCodec;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.base.advice.ShellWords;
import dev.dunlin.cli.Cli;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.remedy.Remedies;
import dev.dunlin.cli.remedy.Route;
import dev.dunlin.controlplane.v1.CheckServiceGrpc;
import dev.dunlin.controlplane.v1.Finding;
import dev.dunlin.controlplane.v1.RunCheckRequest;
import dev.dunlin.controlplane.v1.RunCheckResponse;
import dev.dunlin.controlplane.v1.Severity;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class RemediesTest {
    static final String PAIR =
            "standby status --seed w:1 --password-file w --from e:1 --from-password-file e";

    static Remedies after(String typed) {
        var session =
                new Session(
                        Cli.unattended(OutputStream.nullOutputStream()),
                        new Environment(Path.of("."), Path.of("."), Map.of()));
        CommandLine root = Commands.commandLine(session);
        session.begin(
                root.parseArgs(typed.split(" ", -1)).subcommand(),
                name ->
                        Optional.ofNullable(root.getSubcommands().get(name))
                                .map(CommandLine::getCommandSpec));
        return session.terminal().remedies();
    }

    /// {@return the command with these words} With `--seed OTHER`, it is meant for the other cluster.
    private static AdvisedCommand advised(String words) {
        AdvisedCommand command = clusterctl(words.replace(" --seed OTHER", ""));
        return words.contains(" --seed OTHER") ? command.forOtherCluster() : command;
    }

    /// `^` marks where the options belong, and `|` where a command ends.
    @Test
    void givenAdviceInSentences_whenCompleted_thenEachCommandGetsTheOptionsOnce() {
        Remedies remedies = after("check --seed a:1,b:1 --password-file it's -o json");
        for (String text :
                """
                check^|, then wait
                workflow retry wf-000001^| (after that)
                durability lossless --min-copies 2^|. Or wait.
                config sync^| when this node is up
                recover --from backups^| loads them
                name other^|
                locate^ -- -key|
                call --stdin FUNCTION LOAD^| <FILE
                backup PLACE --seed other:1|
                user set app on off --seed other:1|
                rebalance --help|
                """
                        .lines()
                        .toList()) {
            String[] halves = text.replace("^", "").split("\\|", 2);

            assertThat(remedies.sentence(Advice.of(clusterctl(halves[0]), halves[1])))
                    .isEqualTo(
                            "clusterctl "
                                    + text.replace("|", "")
                                            .replaceAll("\\^[,.]", "^ #")
                                            .replace(
                                                    "^",
                                                    " --seed a:1,b:1 --password-file 'it'\\''s'"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "check | recover | recover",
                "check --dir d | add-node --replica | add-node --replica --dir d",
                "check --seed a:1 | add-node --replica --primary b:1 | add-node --replica --primary b:1 HOST:PORT --seed a:1",
                "check --server c:1 | add-node --replica b:1 | add-node --replica b:1 --server c:1",
                "import --seed a:1 --from b:1 --from-user u | check --seed OTHER | check --seed b:1 --user u",
                "check --dir d | up | up --dir d",
                "check --seed a:1 | down --wipe | down --wipe --dir DIR",
                "up --dir d --password-file p | check | check --dir d",
                "create a:1 b:1 --user u | workflow retry wf-1 | workflow retry wf-1 --seed a:1 --user u",
                "check --server c:1 --tls | recover | recover --server c:1 --tls",
                "check --server c:1 --tls | backup PLACE | backup PLACE --seed HOST:PORT",
                "check --seed a:1 | rehearse PLACE --seed HOST:PORT | rehearse PLACE --seed a:1",
                "check --seed a:1 --user u | standby promote --seed OTHER | standby promote --seed HOST:PORT",
                PAIR
                        + "| standby follow --from HOST:PORT | standby follow --seed w:1 --password-file w --from e:1 --from-password-file e",
                PAIR
                        + "| standby rejoin --seed OTHER | standby rejoin --seed e:1 --password-file e --from w:1 --from-password-file w"
            })
    void givenACommandLine_whenItAdvisesAnother_thenThatReachesTheClusterItIsAbout(
            String typed, String advised, String expected) {
        assertThat(after(typed).sentence(advised(advised))).isEqualTo("clusterctl " + expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"order:", ".", "a,", "a b; c", "it's", "\"", "(x)", "clusterctl check"})
    void givenAnOddArgument_whenItsLineIsCompleted_thenItStaysWhole(String value) {
        String line =
                ShellWords.line(
                        List.of(
                                "clusterctl",
                                "restore",
                                value,
                                "--match=" + value,
                                "--match",
                                value));

        assertThat(
                        after("check --seed a:1")
                                .sentence(
                                        clusterctl(
                                                "restore",
                                                value,
                                                "--match=" + value,
                                                "--match",
                                                value)))
                .isEqualTo(line + " --seed a:1");
    }

    @ParameterizedTest
    @CsvSource({
        "standby rejoin --from HOST:PORT, standby rejoin --context a --from-context OTHER",
        "standby rejoin --seed OTHER, standby rejoin --context OTHER --from-context a"
    })
    void givenAContext_whenAdviceNeedsAnUnknownCluster_thenItAsksForAContext(
            String advised, String expected) {
        var remedies =
                new Remedies(
                        new Route(Map.of("--context", "a"), true),
                        Route.UNKNOWN,
                        after("check").commands(),
                        List::of,
                        Optional::empty,
                        command -> command);

        assertThat(remedies.sentence(advised(advised))).isEqualTo("clusterctl " + expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {" there", " on the standby", " will help", " --seed b:1", " --help"})
    void givenAnyWordsAroundACommand_whenTheSentenceIsMade_thenOnlyItsTargetChoosesTheCluster(
            String words) {
        AdvisedCommand check = clusterctl("check");

        assertThat(
                        Stream.of(check, check.forOtherCluster(), check.forUnknownCluster())
                                .map(command ->
                                        after(PAIR)
                                                .sentence(Advice.of("wait for ", command, words))))
                .containsExactly(
                        "wait for clusterctl check --seed w:1 --password-file w" + words,
                        "wait for clusterctl check --seed e:1 --password-file e" + words,
                        "wait for clusterctl check --seed HOST:PORT" + words);
    }

    @ParameterizedTest
    @ValueSource(strings = {"my clusterctl down dir", "a \" b", "it's", "--seed", "a\nb", "$(x)"})
    void givenAUsersText_whenItIsInAdvice_thenItStaysTextOrOneArgument(String value) {
        Advice advice = Advice.of("no " + value + "; run ", clusterctl("recover --from", value));

        assertThat(after("check --seed a:1").sentence(advice))
                .isEqualTo(
                        "no "
                                + value
                                + "; run clusterctl recover --from "
                                + ShellWords.quoted(value)
                                + " --seed a:1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "restart host --exec it's --seed a:1 -o json | restart n:1 --allow-downtime | restart host --exec 'it'\\''s' --allow-downtime --seed a:1",
                "restart n:1 --detach --settle=2 | restart --detach=false | restart n:1 --settle 2",
                "scale --shards 1 --replicas 1 --reason=-x | scale --replicas 2 | scale --shards 1 --reason=-x --replicas 2",
                "rebalance --weight a=1 --weight b=2 | rebalance --yes | rebalance --weight a=1 --weight b=2 --yes",
                "replace-node n:1 --seed a:1 | replace-node n:1 HOST:PORT | replace-node n:1 HOST:PORT --seed a:1",
                "drain --seed a:1 -- -host | drain --yes | drain --yes --seed a:1 -- -host",
                "workflow retry wf-1 --seed a:1 | restart n:1 | restart n:1 --seed a:1"
            })
    void givenARefusal_whenItAdvisesTheSameCommand_thenTheTypedArgumentsStay(
            String typed, String advised, String expected) {
        assertThat(after(typed).sentence(clusterctl(advised).asTyped()))
                .isEqualTo("clusterctl " + expected);
    }

    @Test
    void givenAFindingThatQuotesAUser_whenChecked_thenOnlyItsCommandIsCompleted(@TempDir Path temp)
            throws IOException {
        Advice evidence = Advice.of("the user my clusterctl down has no password");
        Advice note = Advice.of("run ", clusterctl("status"), " on the other side");
        var finding =
                Finding.newBuilder()
                        .setId("NO_PASSWORD")
                        .setEvidence(evidence.text())
                        .setNote(note.text())
                        .addAllAdvice(AdviceCodec.encodeAll(List.of(evidence, note)));

        try (var controlPlane = reporting(finding)) {
            assertThat(
                            new Cli(temp)
                                    .run("check", "--server", controlPlane.address(), "-o", "json")
                                    .out())
                    .contains(
                            evidence.text(),
                            "run clusterctl status --server "
                                    + controlPlane.address()
                                    + " on the other side");
        }
    }

    private static OneService reporting(Finding.Builder finding) throws IOException {
        return new OneService(
                new CheckServiceGrpc.CheckServiceImplBase() {
                    @Override
                    public void run(
                            RunCheckRequest request, StreamObserver<RunCheckResponse> reply) {
                        reply.onNext(RunCheckResponse.newBuilder().addFindings(finding).build());
                        reply.onCompleted();
                    }
                });
    }

    @Test
    void givenTheExpectedLossOfACache_whenChecked_thenItPassesButIsNotCalledHealthy(
            @TempDir Path temp) throws IOException {
        try (var controlPlane =
                reporting(
                        Finding.newBuilder()
                                .setId("DATA_LOST")
                                .setSeverity(Severity.SEVERITY_INFO))) {
            var checked = new Cli(temp).run("check", "--server", controlPlane.address());

            assertThat(checked.status()).isZero();
            assertThat(checked.out())
                    .contains("data was lost", "until you restore")
                    .doesNotContain("OK");
        }
    }

    /// A follower reports to both clusters, so its advice may be about either.
    @Test
    void givenAdviceOfAStandbysFollower_whenChecked_thenItDoesNotGetTheCheckedCluster(
            @TempDir Path temp) throws IOException {
        Advice evidence = Advice.of("Next: ", clusterctl("standby end"));
        Advice note = clusterctl("standby promote").forOtherCluster();
        var finding =
                Finding.newBuilder()
                        .setId("FOLLOWER_FAILING")
                        .setObject("standby follower a (failing)")
                        .setEvidence(evidence.text())
                        .setNote(note.text())
                        .addAllAdvice(AdviceCodec.encodeAll(List.of(evidence, note)));
        try (var controlPlane = reporting(finding)) {
            assertThat(new Cli(temp).run("check", "--server", controlPlane.address()).out())
                    .contains(
                            "standby end --seed FOLLOWER_SEED",
                            "standby promote --seed FOLLOWER_FROM");
        }
    }

    @Test
    void givenADocumentWithDataThatLooksLikeAdvice_whenCompleted_thenOnlyTheAdviceChanges() {
        List<String> words = List.of("clusterctl", "check");

        assertThat(
                        after("check --seed a:1")
                                .inDocument(
                                        Map.of(
                                                "key",
                                                "clusterctl check",
                                                "arguments",
                                                words,
                                                "undoArguments",
                                                clusterctl("check"))))
                .isEqualTo(
                        Map.of(
                                "key",
                                "clusterctl check",
                                "arguments",
                                words,
                                "undoArguments",
                                List.of("clusterctl", "check", "--seed", "a:1")));
    }

    @Test
    void givenRepeatedOptions_whenRun_thenOnlyThoseOfTheConnectionAreAccepted(@TempDir Path temp) {
        assertThat(new Cli(temp).run("down", "--dir", "first", "--dir", "second").err())
                .contains("no cluster in " + temp.resolve("second"));
        assertThat(new Cli(temp).run("down", "-o", "json", "-o", "yaml").err())
                .contains("only once");
    }
}
