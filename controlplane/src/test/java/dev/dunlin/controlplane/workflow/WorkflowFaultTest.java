// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.controlplane.workflow.FakeNodeClient.databaseOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.controlplane.workflow.FakeNodeClient.Fault;
import dev.dunlin.controlplane.workflow.journal.Order;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.journal.WorkflowStore;
import dev.dunlin.controlplane.workflow.plan.DurabilityChoice;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import dev.dunlin.testkit.Repetition;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Every workflow, with something going wrong at every single call to a node and at every write of the journal.
///
/// Promise: whatever happened, the workflow succeeds in the end (or, where a node died for good, says so), no slot stays
/// open, each has one owner, and every write that a client got acknowledged meanwhile is there, once, with its last value.
class WorkflowFaultTest {
    /// Few slots with few keys, so that there are only some hundred calls and each of them can be made to fail.
    private static final SlotSet MOVED = SlotSet.of(new SlotRange(100, 103));

    /// Slots of the second primary of which the first has loaded old keys.
    static final SlotSet OLD = SlotSet.of(new SlotRange(5462, 5464));

    /// The usual run has a fault at every fourth call, and each kind of fault begins at another call. The long run has all.
    private static final int STRIDE = Repetition.of(4, 1);

    /// Finding a key takes some 16,000 tries.
    private static final Map<Integer, String> KEY_OF_SLOT = new ConcurrentHashMap<>();

    @TempDir Path temp;

    /// Tests that need another cluster, or a new one for each round, replace it.
    private FakeCluster cluster = Scenario.MIGRATE.cluster();

    /// The workflows under test, each with the cluster it starts from.
    enum Scenario {
        CREATE,
        MIGRATE,
        MIGRATE_WHOLE,
        DROP_OLD_KEYS,
        ADD_WITH_REPLICA,
        REMOVE_REPLICA,
        FAILOVER;

        FakeCluster cluster() {
            var cluster = new FakeCluster();
            for (int port = 7001; port <= 7006; port++) {
                cluster.addNode(port);
            }
            if (this != CREATE) {
                form(cluster);
            }
            cluster.migratesAtomically = this == MIGRATE_WHOLE;
            if (this == DROP_OLD_KEYS) {
                loadOldKeys(cluster);
            }
            if (this == ADD_WITH_REPLICA) {
                cluster.nodes
                        .values()
                        .forEach(node ->
                                node.configuration.put(
                                        new ConfigItem(ConfigItem.Kind.USER, "app"), "on"));
                cluster.addNode(7007);
            }
            return cluster;
        }

        Plan plan(Changes changes) throws Refused {
            return switch (this) {
                case CREATE ->
                        new Creations(changes)
                                .create(
                                        List.of(
                                                at(7001), at(7002), at(7003), at(7004), at(7005),
                                                at(7006)),
                                        1,
                                        false,
                                        new DurabilityChoice.Request(null, false));
                case MIGRATE, MIGRATE_WHOLE ->
                        changes.reshard(List.of(), "127.0.0.1:7002", 0, MOVED);
                case DROP_OLD_KEYS -> changes.reshard(List.of(), "127.0.0.1:7002", 0, OLD);
                case ADD_WITH_REPLICA -> changes.addNode(at(7007), true, "", false);
                case REMOVE_REPLICA -> changes.removeNode("127.0.0.1:7006");
                case FAILOVER -> changes.failover("127.0.0.1:7001", false);
            };
        }

        /// Plans in a control plane of its own, so that the calls for that do not count.
        Plan plan(FakeCluster cluster, Path directory) throws Exception {
            try (var planning = new Harness(directory, cluster)) {
                return plan(planning.changes);
            }
        }
    }

    static HostPort at(int port) {
        return new HostPort("127.0.0.1", port);
    }

    /// Three shards with a replica each, and keys in the slots that will move.
    static void form(FakeCluster cluster) {
        int[] firsts = {0, 5461, 10923, 16384};
        var nodes = List.copyOf(cluster.nodes.values());
        for (int i = 0; i < 3; i++) {
            var primary = nodes.get(i);
            var replica = nodes.get(i + 3);
            primary.slots = SlotSet.of(new SlotRange(firsts[i], firsts[i + 1] - 1));
            primary.epoch = i + 1L;
            replica.primary = primary.id;
            replica.data = primary.data;
        }
        for (var node : nodes) {
            nodes.stream()
                    .filter(other -> other != node)
                    .forEach(other -> node.known.add(other.id));
        }
        var random = new Random(1);
        for (int i = 0; i < 300; i++) {
            cluster.clientWrites(random);
        }
        for (int slot = 100; slot <= 103; slot++) {
            String key = keyIn(slot);
            nodes.getFirst().data.slot(slot).put(key, "old");
            cluster.acknowledged.put(key, "old");
        }
    }

    /// The first primary was started from an old file: it has keys of slots that are not its own, and opens these.
    static void loadOldKeys(FakeCluster cluster) {
        var holder = cluster.at(7001);
        OLD.forEach(slot -> {
            holder.data.slot(slot).put(keyIn(slot), "deleted since");
            holder.importing.put(slot, cluster.at(7002).id);
        });
    }

    static String keyIn(int slot) {
        return KEY_OF_SLOT.computeIfAbsent(slot, _ -> keysIn(slot).findFirst().orElseThrow());
    }

    private static Stream<String> keysIn(int slot) {
        return Stream.iterate(0, i -> i + 1)
                .map(i -> "k" + i)
                .filter(key -> Slot.ofKey(key.getBytes(StandardCharsets.UTF_8)) == slot);
    }

    @ParameterizedTest
    @EnumSource(Scenario.class)
    void givenNoFault_whenRun_thenTheClusterIsAsPlanned(Scenario scenario) throws Exception {
        cluster = scenario.cluster();
        try (var harness = new Harness(temp, cluster)) {
            harness.complete(scenario.plan(harness.changes));

            assertThat(cluster.verify()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "CREATE, CRASH_BEFORE",
        "CREATE, CRASH_AFTER",
        "CREATE, FAIL_BEFORE",
        "CREATE, FAIL_AFTER",
        "MIGRATE, CRASH_BEFORE",
        "MIGRATE, CRASH_AFTER",
        "MIGRATE, FAIL_BEFORE",
        "MIGRATE, FAIL_AFTER",
        "MIGRATE_WHOLE, CRASH_BEFORE",
        "MIGRATE_WHOLE, CRASH_AFTER",
        "MIGRATE_WHOLE, FAIL_BEFORE",
        "MIGRATE_WHOLE, FAIL_AFTER",
        "DROP_OLD_KEYS, CRASH_AFTER",
        "DROP_OLD_KEYS, FAIL_BEFORE",
        "ADD_WITH_REPLICA, CRASH_AFTER",
        "ADD_WITH_REPLICA, FAIL_AFTER",
        "REMOVE_REPLICA, CRASH_BEFORE",
        "REMOVE_REPLICA, CRASH_AFTER",
        "REMOVE_REPLICA, FAIL_BEFORE",
        "FAILOVER, CRASH_BEFORE",
        "FAILOVER, CRASH_AFTER",
        "FAILOVER, FAIL_AFTER"
    })
    void givenAFaultAtTheNthCall_whenResumed_thenItEndsAsIfNothingHadHappened(
            Scenario scenario, Fault fault) throws Exception {
        Plan plan = scenario.plan(scenario.cluster(), temp.resolve("plan"));
        int lastFault = 0;
        for (int n = firstCall(fault); ; n += STRIDE) {
            cluster = scenario.cluster();
            Path directory = temp.resolve(scenario + "-" + fault + "-" + n);
            boolean reached = runWithFaults(plan, cluster, directory, fault, n, Fault.NONE, 0);
            assertThat(cluster.verify()).as("%s %s at call %d", scenario, fault, n).isEmpty();
            if (!reached) {
                break;
            }
            lastFault = n;
        }
        assertThat(lastFault + STRIDE)
                .as("the call after the last fault")
                .isGreaterThanOrEqualTo(20);
    }

    @Test
    void givenAPortAsANameOrANegativeWeight_whenPlanned_thenTheRefusalExplainsIt()
            throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            for (String name : List.of("7004", "localhost:7004")) {
                assertThat(refusal(() -> harness.changes.failover(name, false)))
                        .hasMessageEndingWith("Did you mean 127.0.0.1:7004?");
            }
            assertThat(
                            refusal(() ->
                                    harness.changes.rebalance(
                                            Map.of("127.0.0.1:7001", -1.0), 0, false)))
                    .hasMessageStartingWith("the weight of 127.0.0.1:7001 must be");
        }
    }

    private static int firstCall(Fault fault) {
        return 1 + List.of(Fault.values()).indexOf(fault) % STRIDE;
    }

    /// Runs the plan with a fault at the `n`-th call. If that is a crash, resumes it with a second fault, at the `m`-th call
    /// after that. {@return whether all these faults happened}
    private static boolean runWithFaults(
            Plan plan, FakeCluster cluster, Path directory, Fault fault, int n, Fault second, int m)
            throws Exception {
        var client = new FakeNodeClient(cluster, n, fault, n);
        Workflow.Status status;
        boolean crashed;
        boolean reached = true;
        try (var harness = new Harness(directory, cluster, client)) {
            status = harness.await(harness.runner.start(plan, Order.own("r", "", 0)));
            crashed = harness.crashed.getCount() == 0;
        }
        if (crashed) {
            cluster.gossip();
            var resumed = new FakeNodeClient(cluster, n, second, m);
            try (var harness = new Harness(directory, cluster, resumed)) {
                harness.runner.resume();
                status = harness.await(status.id());
            }
            reached = resumed.calls() >= m;
        }
        assertThat(status.state())
                .as("%s at call %d, %s at call %d: %s", fault, n, second, m, status)
                .isEqualTo(Workflow.State.SUCCEEDED);
        return reached && client.calls() >= n;
    }

    /// A node that does not answer says nothing about its open slots, which is not the same as having none.
    ///
    /// The source must not be the node that is asked first, because the answer of that one would be known anyway.
    @Test
    void givenACrashInMidMove_whenAnyCallFailsAfterTheRestart_thenNoSlotStaysOpen()
            throws Exception {
        var calm = oneSlotToMove();
        var calls = new FakeNodeClient(calm);
        Plan plan = planOfOneSlot(calm, temp.resolve("calm"));
        try (var harness = new Harness(temp.resolve("calm"), calm, calls)) {
            var _ = harness.await(harness.runner.start(plan, Order.own("r", "", 0)));
        }
        assertThat(calls.lastSetSlot()).isGreaterThan(calls.firstSetSlot());
        for (int n = calls.firstSetSlot(); n <= calls.lastSetSlot(); n++) {
            boolean reached = true;
            for (int m = 1; reached; m++) {
                cluster = oneSlotToMove();
                Path directory = temp.resolve("resumed-" + n + "-" + m);
                reached =
                        runWithFaults(
                                plan,
                                cluster,
                                directory,
                                Fault.CRASH_AFTER,
                                n,
                                Fault.FAIL_BEFORE,
                                m);
                assertThat(cluster.verify())
                        .as("crash after call %d, call %d after it fails", n, m)
                        .isEmpty();
            }
        }
    }

    private static FakeCluster oneSlotToMove() {
        var cluster = Scenario.MIGRATE.cluster();
        String key = keyIn(5461);
        cluster.at(7002).data.slot(5461).put(key, "old");
        cluster.acknowledged.put(key, "old");
        return cluster;
    }

    private static Plan planOfOneSlot(FakeCluster cluster, Path directory) throws Exception {
        try (var planning = new Harness(directory, cluster)) {
            return planning.changes.reshard(List.of(), "127.0.0.1:7001", 0, SlotSet.of(5461));
        }
    }

    @Test
    void givenACrashAtEveryWriteOfTheJournal_whenResumed_thenItEndsAsIfNothingHadHappened()
            throws Exception {
        for (boolean before : new boolean[] {true, false}) {
            for (int n = 1; n <= 4; n++) {
                cluster = Scenario.MIGRATE.cluster();
                Path directory = temp.resolve("journal-" + before + "-" + n);
                crashAtAppend(cluster, directory, before, n);
                var calm = new FakeNodeClient(cluster, n, Fault.NONE, 0);
                try (var harness = new Harness(directory, cluster, calm)) {
                    harness.runner.resume();
                    harness.awaitRunning();
                    // A crash before the first record means that nothing was promised,
                    // and nothing happened.
                    boolean promised = !(before && n == 1);
                    assertThat(harness.runner.list(10)).hasSize(promised ? 1 : 0);
                    if (promised) {
                        assertThat(harness.runner.list(1).getFirst().state())
                                .isEqualTo(Workflow.State.SUCCEEDED);
                    }
                }
                assertThat(cluster.verify()).as("append %d before=%s", n, before).isEmpty();
            }
        }
    }

    private static void crashAtAppend(FakeCluster cluster, Path directory, boolean before, int n)
            throws Exception {
        var appends = new AtomicInteger();
        Runnable crash =
                () -> {
                    if (appends.incrementAndGet() >= n) {
                        throw new FakeNodeClient.Crash();
                    }
                };
        try (var harness =
                new Harness(
                        directory,
                        cluster,
                        new FakeNodeClient(cluster, n, Fault.NONE, 0),
                        before ? crash : () -> {},
                        before ? () -> {} : crash)) {
            var plan = Scenario.MIGRATE.plan(harness.changes);
            try {
                harness.runUnchecked(plan);
            } catch (FakeNodeClient.Crash _) {
                // It crashed within start.
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MIGRATE", "MIGRATE_WHOLE"})
    void givenEitherEndFailsOverInMidMove_whenItGoesOn_thenNothingIsLost(Scenario scenario)
            throws Exception {
        Plan plan = scenario.plan(scenario.cluster(), temp.resolve("plan"));
        int survived = 0;
        for (int n = 1; n <= 120; n += STRIDE) {
            cluster = scenario.cluster();

            var client = new FakeNodeClient(cluster, n, Fault.FAIL_OVER, n);
            try (var harness = new Harness(temp.resolve("over-" + n), cluster, client)) {
                var status = harness.runUnchecked(plan);
                if (status.state() == Workflow.State.FAILED) {
                    // The workflow may give up. Then it has to say what the state is,
                    // and a retry has to complete it.
                    assertThat(status.failure()).isNotNull();
                    assertThat(status.failure().stateNow()).isNotEmpty();
                    cluster.gossip();
                    status = harness.retry(status.id());
                }
                assertThat(status.state())
                        .as("failover at call %d: %s", n, status)
                        .isEqualTo(Workflow.State.SUCCEEDED);
            }
            assertThat(cluster.verify()).as("failover at call %d", n).isEmpty();
            survived++;
        }
        assertThat(survived).isEqualTo(120 / STRIDE);
    }

    /// A slot that is half moved key by key stays open if the workflow gives up. An atomic migration leaves nothing behind.
    @ParameterizedTest
    @EnumSource(names = {"FAIL_BEFORE", "FAIL_AFTER", "FAIL_OVER"})
    void givenNodesThatMigrateAtomically_whenAnyCallFails_thenNoSlotIsOpened(Fault fault)
            throws Exception {
        Plan plan =
                Scenario.MIGRATE_WHOLE.plan(Scenario.MIGRATE_WHOLE.cluster(), temp.resolve("plan"));
        boolean reached = true;
        for (int n = 1; reached; n++) {
            cluster = Scenario.MIGRATE_WHOLE.cluster();
            Path directory = temp.resolve("atomic-" + n);

            var client = new FakeNodeClient(cluster, n, fault, n);
            try (var harness = new Harness(directory, cluster, client)) {
                harness.runUnchecked(plan);
            }
            assertThat(client.firstSetSlot()).as("first SETSLOT, fault at call %d", n).isZero();
            assertThat(cluster.verify()).as("fault at call %d", n).isEmpty();
            reached = client.calls() >= n;
        }
    }

    @Test
    void givenALostAcknowledgement_whenTheKeyIsAtBothEnds_thenTheSourcesCopyWins()
            throws Exception {
        var client = new FakeNodeClient(cluster);
        client.loseNextMigrateAck = true;
        try (var harness = new Harness(temp, cluster, client)) {
            harness.complete(Scenario.MIGRATE.plan(harness.changes));

            assertThat(cluster.verify()).isEmpty();
        }
    }

    /// How the source gets back the old copy of a key that has moved already, and that a client has changed at the target since.
    enum Return {
        /// It restarted from an older file between two commands, so that none of them failed.
        RESTARTED,
        /// It was away, and whoever led the shard meanwhile had not heard that the key was gone.
        AWAY
    }

    @ParameterizedTest
    @EnumSource
    void givenASourceThatComesBackWithOldKeys_whenTheMoveGoesOn_thenTheNewerCopyStays(Return how)
            throws Exception {
        var source = cluster.at(7001);
        var target = cluster.at(7002);
        // One moves first, and the other keeps the slot open after that.
        String key = keysIn(100).filter(k -> databaseOf(k) == 0).findFirst().orElseThrow();
        String other = keysIn(100).filter(k -> databaseOf(k) == 1).findFirst().orElseThrow();
        source.data.slot(100).put(key, "old");
        source.data.slot(100).put(other, "old");
        var client = new FakeNodeClient(cluster);
        client.afterMigrate =
                () -> {
                    source.data.slot(100).put(key, "old");
                    target.data.slot(100).put(key, "new");
                    switch (how) {
                        case RESTARTED -> source.runs++;
                        case AWAY -> source.refusals = 1;
                    }
                };
        try (var harness = new Harness(temp, cluster, client)) {
            var plan = Scenario.MIGRATE.plan(harness.changes);
            var status = harness.run(plan);

            assertThat(target.data.keys(100)).containsEntry(key, "new");
            assertThat(status.failure()).isNotNull();
            assertThat(status.failure().code()).isEqualTo("BUSY_KEY");
        }
    }

    @Test
    void givenAnOpenSlotWithTwoDifferentCopies_whenMoved_thenItStopsAndSaysWhatToDo()
            throws Exception {
        var source = cluster.at(7001);
        var target = cluster.at(7002);
        source.migrating.put(100, target.id);
        target.importing.put(100, source.id);
        target.data.slot(100).put(keyIn(100), "different");
        try (var harness = new Harness(temp, cluster)) {
            var status = harness.run(Scenario.MIGRATE.plan(harness.changes));

            assertThat(status.state()).isEqualTo(Workflow.State.FAILED);
            assertThat(status.failure()).isNotNull();
            assertThat(status.failure().code()).isEqualTo("BUSY_KEY");
            assertThat(status.failure().stateNow()).contains("slot 100 is half moved");
            assertThat(status.failure().nextCommand())
                    .contains("clusterctl workflow retry " + status.id());

            // The operator decides, and the workflow goes on.
            target.data.slot(100).remove(keyIn(100));
            status = harness.retry(status.id());
            assertThat(status.state()).isEqualTo(Workflow.State.SUCCEEDED);
            assertThat(cluster.verify()).isEmpty();
        }
    }

    @Test
    void givenAMemberThatCannotBeAsked_whenANodeIsRemoved_thenItIsNotSaidToBeForgotten()
            throws Exception {
        cluster = Scenario.REMOVE_REPLICA.cluster();
        var removed = cluster.at(7006).id;
        try (var harness = new Harness(temp, cluster)) {
            var plan = Scenario.REMOVE_REPLICA.plan(harness.changes);
            cluster.at(7005).up = false;
            var status = harness.run(plan);

            assertThat(status.state()).isEqualTo(Workflow.State.FAILED);
            assertThat(status.failure()).isNotNull();
            assertThat(status.failure().toString()).contains("127.0.0.1:7005");

            cluster.at(7005).up = true;
            status = harness.retry(status.id());
            assertThat(status.state()).isEqualTo(Workflow.State.SUCCEEDED);
            assertThat(cluster.nodes.values()).noneMatch(node -> node.known.contains(removed));
        }
    }

    @Test
    void givenANodeThatOwnsSlotsAgain_whenItIsToBeForgotten_thenItStaysAMember() throws Exception {
        var node = cluster.at(7003);
        var forget = new Step.ForgetNode(new Step.Member(node.id, node.address, 17003));
        var plan = Plan.of(Plan.Kind.REMOVE_NODE, "", List.of(forget), List.of(), List.of(), 0);
        try (var harness = new Harness(temp, cluster)) {
            var status = harness.runUnchecked(plan);

            assertThat(status.failure()).isNotNull();
            assertThat(status.failure().code()).isEqualTo("NODE_OWNS_SLOTS");
            assertThat(cluster.at(7001).known).contains(node.id);
            assertThat(cluster.verify()).isEmpty();
        }
    }

    /// What is left by a move that broke off after the slot had arrived, or by somebody who used SETSLOT by hand.
    @ParameterizedTest
    @EnumSource(Leftover.class)
    void givenASlotThatHasArrivedButIsOpen_whenMovedAgain_thenItIsClosed(Leftover leftover)
            throws Exception {
        var owner = cluster.at(7001);
        var other = cluster.at(7002);
        switch (leftover) {
            case SOURCE_MIGRATING -> other.migrating.put(100, owner.id);
            case TARGET_IMPORTING -> owner.importing.put(100, other.id);
            case THIRD_IMPORTING -> cluster.at(7003).importing.put(100, other.id);
        }
        try (var harness = new Harness(temp, cluster)) {
            var plan = harness.changes.reshard(List.of(), "127.0.0.1:7001", 0, SlotSet.of(100));
            harness.complete(plan);

            assertThat(cluster.verify()).isEmpty();
        }
    }

    enum Leftover {
        SOURCE_MIGRATING,
        TARGET_IMPORTING,
        THIRD_IMPORTING
    }

    @Test
    void givenTheTargetIsGoneForGood_whenMoved_thenItGivesUpWithTheSlotClosed() throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            var plan = Scenario.MIGRATE.plan(harness.changes);
            cluster.at(7005).up = false;
            cluster.at(7002).up = false;

            var status = harness.runUnchecked(plan);

            assertThat(status.state()).isEqualTo(Workflow.State.FAILED);
            assertThat(status.failure()).isNotNull();
            assertThat(status.failure().text()).contains("127.0.0.1:7002");
            assertThat(cluster.at(7001).migrating).isEmpty();
        }
    }

    @Test
    void givenARunningMove_whenCancelled_thenNoSlotIsOpenAndARetryEndsIt() throws Exception {
        // Stalled from the start: the target does not answer until the workflow was cancelled.
        try (var harness = new Harness(temp, cluster)) {
            var plan = Scenario.MIGRATE.plan(harness.changes);
            var workflow = harness.runner.start(plan, Order.own("", "", 0));
            harness.runner.cancel(workflow.status().id());

            var status = harness.await(workflow);

            assertThat(status.state()).isIn(Workflow.State.CANCELLED, Workflow.State.SUCCEEDED);
            assertThat(cluster.verify()).isEmpty();
            if (status.state() == Workflow.State.CANCELLED) {
                status = harness.retry(status.id());
                assertThat(status.state()).isEqualTo(Workflow.State.SUCCEEDED);
                assertThat(cluster.verify()).isEmpty();
            }
        }
    }

    @Test
    void givenTheClusterChangedSincePlanning_whenStarted_thenThePlanIsRefused() throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            var plan = Scenario.MIGRATE.plan(harness.changes);
            cluster.failOver(cluster.at(7003));

            assertThat(refusal(() -> harness.changes.start(plan, "", "", 0)).code())
                    .isEqualTo(Refused.Code.STALE_PLAN);
            assertThat(harness.runner.list(1)).isEmpty();
        }
    }

    @Test
    void givenTheSameRequestTwice_whenStarted_thenThereIsOneWorkflow() throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            var plan = Scenario.MIGRATE.plan(harness.changes);
            var first = harness.changes.start(plan, "same", "", 0);
            var _ = harness.await(first);

            var second = harness.changes.start(plan, "same", "", 0);

            assertThat(second.status().id()).isEqualTo(first.status().id());
            assertThat(harness.runner.list(10)).hasSize(1);
        }
    }

    @Test
    void givenTheSameClusterAndRequest_whenPlannedTwice_thenTheHashIsTheSame() throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            var first = harness.changes.rebalance(Map.of("127.0.0.1:7001", 2.0), 0, false);
            var second = harness.changes.rebalance(Map.of("127.0.0.1:7001", 2.0), 0, false);
            var other = harness.changes.rebalance(Map.of("127.0.0.1:7001", 3.0), 0, false);

            assertThat(second.hash()).isEqualTo(first.hash());
            assertThat(other.hash()).isNotEqualTo(first.hash());
        }
    }

    @Test
    void givenANodeThatHoldsKeys_whenAdded_thenItIsRefused() throws Exception {
        cluster.addNode(7009).data.slot(1).put("x", "y");
        try (var harness = new Harness(temp, cluster)) {
            var refused = refusal(() -> harness.changes.addNode(at(7009), false, "", false));

            assertThat(refused.code()).isEqualTo(Refused.Code.PRECONDITION);
            assertThat(refused.text()).contains("holds 1 keys");
        }
    }

    @Test
    void givenAPrimaryIsRemoved_whenRun_thenItsSlotsAndReplicasAreElsewhere() throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            harness.complete(harness.changes.removeNode("127.0.0.1:7003"));

            assertThat(cluster.verify()).isEmpty();
            var removed = cluster.at(7003);
            assertThat(removed.slots.isEmpty()).isTrue();
            assertThat(removed.known).isEmpty();
            assertThat(cluster.at(7006).primary).isNotEqualTo(removed.id);
            assertThat(cluster.at(7001).known).doesNotContain(removed.id);
        }
    }

    @Test
    void givenClientsWithAnOldMap_whenAPrimaryIsRemoved_thenItRedirectsThemUntilTheyKnow()
            throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            var plan = harness.changes.removeNode("127.0.0.1:7003");
            var leaving = cluster.at(7003);
            leaving.staleClientWrites = 40;

            var status = harness.runUnchecked(plan);

            assertThat(status.state()).as("%s", status).isEqualTo(Workflow.State.SUCCEEDED);
            assertThat(leaving.resetUnderClients).isFalse();
            assertThat(leaving.redirects).isEqualTo(40);
        }
    }

    @Test
    void givenAClientThatAsksEverySixSeconds_whenAPrimaryIsRemoved_thenItIsRedirectedToo()
            throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            var plan = harness.changes.removeNode("127.0.0.1:7003");
            var leaving = cluster.at(7003);
            leaving.staleClientWrites = 2;
            leaving.looksPerStaleWrite = 60;

            var status = harness.runUnchecked(plan);

            assertThat(status.state()).as("%s", status).isEqualTo(Workflow.State.SUCCEEDED);
            assertThat(leaving.resetUnderClients).isFalse();
        }
    }

    @Test
    void givenClientsThatNeverLearn_whenAPrimaryIsRemoved_thenItLeavesAllTheSame()
            throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            var plan = harness.changes.removeNode("127.0.0.1:7003");
            cluster.at(7003).staleClientWrites = Integer.MAX_VALUE;

            var status = harness.runUnchecked(plan);

            assertThat(status.state()).as("%s", status).isEqualTo(Workflow.State.SUCCEEDED);
        }
    }

    @Test
    void givenALimit_whenSlotsMove_thenTheyTakeTheirTimeUntilItIsLifted() throws Exception {
        var client = new FakeNodeClient(cluster);
        try (var harness = new Harness(temp, cluster, client)) {
            var plan =
                    harness.changes.reshard(
                            List.of(), "127.0.0.1:7002", 0, SlotSet.of(new SlotRange(0, 99)));

            var limited = harness.await(harness.changes.start(plan, "", "", 10));

            assertThat(limited.state()).isEqualTo(Workflow.State.SUCCEEDED);
            assertThat(limited.endedMs() - limited.createdMs()).isBetween(9_900L, 12_000L);
            assertThat(refusal(() -> harness.runner.limit(limited.id(), -1)).code())
                    .isEqualTo(Refused.Code.INVALID);
            harness.runner.limit(limited.id(), 0);
        }
        try (var harness = new Harness(temp, cluster, client)) {
            assertThat(harness.runner.list(1).getFirst().slotsPerSecondMax()).isZero();
        }
    }

    @Test
    void givenATornLastLine_whenLoaded_thenItIsDroppedAndTheRestKept() throws Exception {
        var client = new FakeNodeClient(cluster);
        String id;
        try (var harness = new Harness(temp, cluster, client)) {
            id = harness.run(Scenario.MIGRATE.plan(harness.changes)).id();
        }
        Path journal = temp.resolve(id + ".journal");
        String text = Files.readString(journal);
        // Cut off in the middle of the last record, which says that it succeeded.
        Files.writeString(journal, text.substring(0, text.length() - 10));

        try (var harness = new Harness(temp, cluster, client)) {
            harness.runner.resume();
            var status = harness.await(id);
            assertThat(status.state()).isEqualTo(Workflow.State.SUCCEEDED);
        }
        assertThat(Files.readString(journal)).doesNotContain("stateCha{");
        try (var store = new WorkflowStore(temp)) {
            assertThat(store.load()).containsKey(id);
        }
    }

    @Test
    void givenADamagedLine_whenLoaded_thenItSaysWhichFile() throws Exception {
        Files.writeString(temp.resolve("wf-000001.journal"), "00000000 {\"record\":\"started\"}\n");
        try (var store = new WorkflowStore(temp)) {
            assertThatIOException()
                    .isThrownBy(store::load)
                    .withMessageContaining("wf-000001.journal is damaged");
        }
    }

    @Test
    void givenAJournalInUse_whenOpenedAgain_thenItIsRefused() throws Exception {
        try (var _ = new WorkflowStore(temp)) {
            assertThatIOException()
                    .isThrownBy(() -> new WorkflowStore(temp))
                    .withMessageContaining("another control plane uses");
        }
    }

    private static Refused refusal(ThrowingCallable call) {
        return assertThatExceptionOfType(Refused.class).isThrownBy(call).actual();
    }
}
