// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.benchmarks.load.WrongReply;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.server.ServerSpec;
import dev.dunlin.formats.resp.Reply;
import dev.dunlin.formats.resp.RespClient;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Repetition;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The tables against a real node.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EveryCommandTest {
    private static final int SIZE_MAX = 100;

    /// A smaller document would have no items.
    private static final int JSON_BYTES = 500;

    private static final int KEYS_MAX = 3;
    private static final CaseEffort TINY =
            new CaseEffort(1, Duration.ZERO, Duration.ZERO, KEYS_MAX, 1);

    private static final long SEED = 7;

    private Subject node;

    @BeforeAll
    void start() throws Exception {
        Needs.linux();
        node = start(Subject.Role.STANDALONE);
    }

    @AfterAll
    void stop() throws IOException {
        if (node != null) {
            node.close();
        }
    }

    @Test
    void givenTheCommandTable_whenComparedWithTheCases_thenEachEntryHasACaseOrAReason()
            throws IOException {
        Set<String> table = commandTable();
        Set<String> measured = new HashSet<>();
        Tables.cases().stream()
                .flatMap(each -> each.steps().stream())
                .filter(step -> !step.aside())
                .forEach(step -> measured.add(entry(step, table)));
        List<String> excused = excused();

        assertThat(table)
                .filteredOn(name ->
                        !measured.contains(name)
                                && excused.stream().noneMatch(each -> matches(each, name)))
                .as("commands with neither a case nor a reason in without-case.txt")
                .isEmpty();
        assertThat(excused)
                .filteredOn(each ->
                        measured.contains(each)
                                || table.stream().noneMatch(name -> matches(each, name)))
                .as("reasons that are no longer needed")
                .isEmpty();
        assertThat(Tables.cases()).extracting(Case::name).doesNotHaveDuplicates();
    }

    @Test
    @Tag(Repetition.TAG)
    void givenEveryCase_whenItRunsAtATinySize_thenItDoesItsWork() throws Exception {
        List<String> failures = new ArrayList<>();
        try (Subject member = start(Subject.Role.CLUSTER_MEMBER)) {
            for (Case each : Tables.cases()) {
                try {
                    check(each.data().is(Data.Trait.CLUSTER) ? member : node, each, 1);
                } catch (WrongReply wrong) {
                    failures.add(each.name() + ": " + wrong.getMessage());
                }
            }
        }

        assertThat(failures).isEmpty();
    }

    @Test
    void givenACaseThatUsesUpItsDataOrIsRefused_whenChecked_thenItFails() {
        List<Case> cases =
                new TableParser(
                                "wrong",
                                """
                                data list n=2
                                    RPUSH $k {n: $v}
                                on list
                                    LPOP $k
                                    MULTI ; GET $k ; EXEC
                                """)
                        .cases();

        assertThatThrownBy(() -> check(node, cases.getFirst(), 3))
                .hasMessageContaining("LPOP $k measures nothing");
        assertThatThrownBy(() -> check(node, cases.getLast(), 1))
                .hasMessageContaining("EXEC: -WRONGTYPE");
    }

    private static void check(Subject subject, Case what, int times) throws IOException {
        Data data = what.data();
        int size = data.family().equals("json") ? JSON_BYTES : Math.min(data.size(), SIZE_MAX);
        Case tiny = what.on(data.resized(size, Math.min(data.keys(), KEYS_MAX)));
        subject.data().load(tiny.data());
        try (var run = new CaseRun(subject, subject.primary().port(), TINY)) {
            run.prepare(tiny, SEED);
            for (int i = 0; i < times; i++) {
                run.check();
            }
        }
    }

    /// Without the launcher, which would build the node first.
    private static Subject start(Subject.Role role) throws IOException, InterruptedException {
        List<String> command =
                List.of(
                        "env",
                        "DUNLIN_WARM_UP_MS=0",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "@../../bin/lib/node.options",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx256m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "dev.dunlin.node.Main");
        return Subject.start(new ServerSpec("dunlin", command), role, Pinning.none(), SEED);
    }

    private Set<String> commandTable() throws IOException {
        var address =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), node.primary().port());
        try (var client = RespClient.connect(new Socket(), address, 60_000, Integer.MAX_VALUE)) {
            Set<String> names = new HashSet<>();
            for (Reply name : ((Reply.Array) client.call("COMMAND", "LIST")).items()) {
                names.add(((Reply.Bulk) name).text(UTF_8));
            }
            return names;
        }
    }

    /// {@return the step's command or subcommand, as COMMAND LIST names it}
    private static String entry(Step step, Set<String> table) {
        List<String> words =
                step.words().stream()
                        .map(word ->
                                word instanceof Word.Text text
                                        ? text.parts().getFirst().literal()
                                        : "")
                        .map(word -> word.toLowerCase(Locale.ROOT))
                        .toList();
        String subcommand = String.join("|", words.subList(0, Math.min(2, words.size())));
        return table.contains(subcommand) ? subcommand : words.getFirst();
    }

    private static List<String> excused() throws IOException {
        try (InputStream in =
                requireNonNull(EveryCommandTest.class.getResourceAsStream("without-case.txt"))) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(" "))
                    .flatMap(line -> List.of(line.strip().split(" ")).stream())
                    .toList();
        }
    }

    private static boolean matches(String pattern, String name) {
        return pattern.equals(name)
                || (pattern.startsWith("*") && name.endsWith(pattern.substring(1)))
                || (pattern.endsWith("*")
                        && name.startsWith(pattern.substring(0, pattern.length() - 1)));
    }
}
