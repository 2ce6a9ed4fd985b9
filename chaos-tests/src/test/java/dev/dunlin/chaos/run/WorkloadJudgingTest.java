// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.checker.BlockingTakes;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.external.Porcupine;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.MadeUpHistory;
import dev.dunlin.chaos.workload.Workloads;
import dev.dunlin.testkit.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Each workload's checker accepts a good history and rejects bad ones, and Porcupine says the same.
class WorkloadJudgingTest {
    /// Operations are `function argument = result`. The last one has a good result, and then bad ones after `!`.
    private static final List<String> CASES =
            List.of(
                    "register: write 1 = OK; write 2 = OK; read = 2 ! 1 ! nil ! 3",
                    "register: write 1 = OK; cas 1 2 = 1; cas 1 3 = 0 ! 1",
                    "list-append: txn a0:1 a1:2 = 1|1; txn r0 r1 = 1|2 ! 1| ! |2 ! 1,1|2",
                    "list-append: txn a0:1 = 1; txn a0:2 r0 = 2|1,2 ! 1|2 ! 2|2,1",
                    "set: add 1 = 1; add 2 = 1; remove 1 = 1; read = 2 ! 1,2 !  ",
                    "counter: add 2 = 2; add 3 = 5; read = 5 ! 3 ! 8",
                    "queue: push 1 = 1; push 2 = 2; take = 1; take = 2 ! 1 ! nil",
                    "queue: push 1 = 1; push 2 = 2; take = 1; take = 2; done 1 = 1; read = |2 ! | ! |1,2 ! 2|",
                    "stream: add a = 1-0; add b = 1-1; take = 1-0=a; take = 1-1=b ! 1-0=a ! nil",
                    "stream: add a = 1-0; add b = 1-1; take = 1-0=a; take = 1-1=b; ack 1-0 = 1; claim = 1-1 ! 1-0,1-1 !  ",
                    "blocking-queue: push 7 = 1; push 8 = 2; blocking-take 1 200 = 7; blocking-take 0 200 = 8 ! 7 ! nil",
                    "blocking-queue: push 7 = 1; push 8 = 2; blocking-take 1 200 = 7; blocking-take 0 200 = 8; done 0 8 = 1; read = ||7 ! |7| ! 7|| ! |8|7",
                    "blocking-stream: add a = 1-0; blocking-take 1 200 = 1-0=a; read = 1-0=a|1-0:1 ! 1-0=a|1-0:0 ! 1-0=a|",
                    "blocking-stream: add a = 1-0; blocking-take 1 200 = 1-0=a; ack 1-0 = 1; blocking-take 0 200 = nil ! 1-0=a",
                    "lock: acquire 7 = 1; acquire 8 = 0 ! 2",
                    "lock: acquire 7 = 1; expire = 1; acquire 8 = 2 ! 1 ! 0",
                    "lock: acquire 7 = 1; expire = 1; acquire 8 = 2; write 2 8 = 1; release 7 = 0; write 1 7 = 0 ! 1",
                    "bank-lua: transfer 0 1 60 = 1; read = 40,160,100,100 ! 40,100,100,100 ! 100,100,100,100",
                    "bank-lua: transfer 0 1 60 = 1; transfer 0 2 60 = 0 ! 1",
                    "bank-multi: transfer 0 1 60 100 100 = 1; transfer 0 2 10 100 100 = 0 ! 1",
                    "stock: "
                            + IntStream.range(0, 20)
                                    .mapToObj(order -> "buy " + order + " = " + (19 - order) + "; ")
                                    .collect(Collectors.joining())
                            + "buy 99 = -1 ! 0",
                    "stock: buy 1 = 19; buy 2 = 18; cancel 1 = 1; read = 19|2 ! 18|2 ! 19|1,2",
                    "payment: pay 1 10 = 10; pay 2 5 = 15; pay 1 10 = 10 ! 25 ! 15",
                    "once: add s1:1 5 = 5; add o1 2 = 7; add s1:1 5 = 5 ! 12 ! 7 ! HASRUN ! IDREUSED",
                    "once: push o1 7 = 1; txn o2 8 = 8|2; txn o2 8 = 8|2; read = 8|7,8| ! 16|7,8,8| ! |7|",
                    "once: push o1 7 = 1; push o2 8 = 2; script o3 1 = 7; pop o4 1 = 8; script o3 1 = 7 ! nil ! 15",
                    "once: blocking-pop o1 1 = nil; push o2 7 = 1; blocking-pop o1 1 = nil ! 7",
                    "once: claim o1 7 = OK; claim o2 8 = nil; release o3 1 = 7; claim o2 8 = nil ! OK",
                    "once: add s1:1 5 = 5; fetch s1:1 5 = 5 ! NOTRUN",
                    "once: fetch s1:1 5 = NOTRUN; add s1:1 5 = NOTRUN ! 5",
                    "expiry: set 1 = OK; read = x; read = nil; read = nil ! x",
                    "json: push 7 = 1; push 8 = 2 ! 1 ! 2|1",
                    "json: push 7 = 1; push 8 = 2; read = 7,8 ! 8,7 ! 7",
                    "replica-reads: push 1 = 1; push 2 = 2; read = 1,2 ! 2,1 ! 1");

    @TempDir Path dir;

    static List<String> cases() {
        return CASES;
    }

    @ParameterizedTest
    @MethodSource("cases")
    void givenAGoodAndSomeBadResults_whenJudged_thenBothCheckersRejectExactlyTheBadOnes(String text)
            throws IOException {
        Needs.without(Porcupine.obstacle());
        String workload = text.substring(0, text.indexOf(':'));
        String[] versions = text.substring(workload.length() + 1).split("!", -1);
        for (int version = 0; version < versions.length; version++) {
            MadeUpHistory run = MadeUpHistory.ofCluster().healed();
            String good = versions[0];
            for (String line :
                    (version == 0
                                    ? good
                                    : good.substring(0, good.lastIndexOf(" = ") + 3)
                                            + versions[version])
                            .split(";", -1)) {
                String[] sides = line.split(" = ", 2);
                String[] call = (sides[0].strip() + " ").split(" ", 2);
                run.kept(
                        "n1",
                        workload,
                        call[0],
                        "{a}k",
                        call[1].strip(),
                        sides[1].strip().equals("nil") ? null : sides[1].strip());
            }

            var judge = new HistoryJudge(run.end(), ServerKind.DUNLIN);
            judge.askPorcupine(dir);

            assertThat(
                            judge.claims().stream()
                                    .filter(claim -> claim.verdict() != Verdict.PASS)
                                    .map(Claim::id))
                    .as("version %d", version)
                    .isEqualTo(version == 0 ? List.of() : List.of(workload, "porcupine"));
        }
    }

    @ParameterizedTest
    @CsvSource({"10, 7, |7|, 1, true", "10, , 7||, 0, false", "199, , 7||, 0, true"})
    void givenAWaitOf200Ms_whenAJobComesBeforeItsEnd_thenBothCheckersRejectATimeout(
            int pushMs, @Nullable String told, String lists, int woken, boolean passes)
            throws IOException {
        Needs.without(Porcupine.obstacle());
        String workload = "blocking-queue";
        MadeUpHistory run = MadeUpHistory.ofCluster();
        run.blocked(
                workload,
                "{a}k",
                "0 200",
                told,
                () ->
                        run.pass(pushMs)
                                .kept("n1", workload, "push", "{a}k", "7", "1")
                                .pass(200 - pushMs));
        History history = run.healed().kept("n1", workload, "read", "{a}k", "", lists).end();

        var judge = new HistoryJudge(history, ServerKind.DUNLIN);
        judge.askPorcupine(dir);

        assertThat(
                        judge.claims().stream()
                                .filter(claim -> claim.verdict() != Verdict.PASS)
                                .map(Claim::id))
                .isEqualTo(passes ? List.of() : List.of(workload, "porcupine"));
        assertThat(BlockingTakes.woken(history.operations())).isEqualTo(woken);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, true", "2, true", "3, false", ", false"})
    void givenAKeptAndALostStepOnPreloadedData_whenTheCounterIsRead_thenOnlyTheLostOneMayBeMissing(
            @Nullable String counter, boolean passes) {
        MadeUpHistory run =
                MadeUpHistory.ofCluster()
                        .kept("n1", "preload", "write", "{a}k", "1", "OK")
                        .lost("n1", "preload", "write", "{a}k", "2", "OK")
                        .failover()
                        .healed()
                        .kept("n4", "preload", "read", "{a}k", "", counter);

        assertThat(LossJudgingTest.failures(run).isEmpty()).isEqualTo(passes);
    }

    @Test
    void givenTheCases_whenCounted_thenEveryWorkloadHasOne() {
        assertThat(Workloads.ALL)
                .allMatch(type ->
                        CASES.stream().anyMatch(text -> text.startsWith(type.name() + ":")));
    }

    @Test
    void givenTheCheckersDisagree_whenJudged_thenTheRunDoesNotPass() {
        Set<String> none = Set.of();
        Set<String> key = Set.of("k");

        assertThat(verdicts(none, new Porcupine.Result(1, none, none))).containsOnly(Verdict.PASS);
        assertThat(verdicts(key, new Porcupine.Result(1, none, none))).contains(Verdict.HARNESS);
        assertThat(verdicts(none, new Porcupine.Result(1, key, none)))
                .contains(Verdict.SAFETY, Verdict.HARNESS);
        assertThat(verdicts(none, new Porcupine.Result(1, none, key))).contains(Verdict.HARNESS);
    }

    @ParameterizedTest
    @CsvSource({"100, x, true", "100, , false", "400, , true", "400, x, false"})
    void givenATtlOf200Ms_whenTheKeyIsRead_thenItMustBeOnTimeUnlessAClockJumped(
            int afterMs, @Nullable String value, boolean passes) {
        MadeUpHistory steady =
                MadeUpHistory.ofCluster()
                        .kept("n1", "expiry", "set", "{a}k", "200", "OK")
                        .pass(afterMs)
                        .healed()
                        .kept("n1", "expiry", "read", "{a}k", "", value);
        MadeUpHistory jumped =
                MadeUpHistory.ofCluster()
                        .kept("n1", "expiry", "set", "{a}k", "200", "OK")
                        .fault("clock-jump", "n1")
                        .pass(afterMs)
                        .healed()
                        .kept("n1", "expiry", "read", "{a}k", "", value);

        assertThat(LossJudgingTest.failures(steady).isEmpty()).isEqualTo(passes);
        assertThat(LossJudgingTest.failures(jumped)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "1; 1,2; ",
                "1,2,3; 1,2; ",
                "1; 2; not a prefix",
                "1,2; 1; had seen 2 elements",
                "1; 1,2,9; was not appended",
                "1; 1,2,4; was not appended"
            })
    void givenTwoReadsOfAReplica_whenJudged_thenEachMustBeAPrefixThatOnlyGrows(
            String first, String second, @Nullable String problem) {
        String workload = "replica-reads";
        MadeUpHistory run =
                MadeUpHistory.ofCluster()
                        .kept("n1", workload, "push", "{a}k", "1", "1")
                        .kept("n1", workload, "push", "{a}k", "2", "2")
                        .lost("n1", workload, "push", "{a}k", "3", "3")
                        .refused(workload, "push", "{a}k", "4");
        readReplica(run, first);
        readReplica(run.sameProcess(), second);
        run.failover().healed().kept("n4", workload, "read", "{a}k", "", "1,2");

        assertThat(LossJudgingTest.failures(run))
                .hasSize(problem == null ? 0 : 1)
                .allMatch(text -> text.contains(String.valueOf(problem)));
    }

    private static List<Verdict> verdicts(Set<String> ours, Porcupine.Result theirs) {
        return HistoryJudge.agreement(ServerKind.DUNLIN, ours, theirs).stream()
                .map(Claim::verdict)
                .toList();
    }

    private static void readReplica(MadeUpHistory run, String result) {
        run.operation(
                "n4",
                "replica-reads",
                Event.REPLICA_READ,
                "{a}k",
                "",
                Event.Kind.OK,
                result,
                Event.NO_ENTRY);
    }
}
