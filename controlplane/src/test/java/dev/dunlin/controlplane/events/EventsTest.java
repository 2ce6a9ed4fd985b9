// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.LoadReport;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ReceivedLoad;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventsTest {
    private static final NodeId A = new NodeId("a".repeat(40));
    private static final NodeId B = new NodeId("b".repeat(40));
    private static final Map<String, String> PROMOTED =
            Map.of(
                    "run_id",
                    "1",
                    "promotions",
                    "1",
                    "promotion_cause",
                    "failure",
                    "promotion_loss",
                    "possible",
                    "promotion_replaced",
                    A.value(),
                    "promotion_ms_ago",
                    "400",
                    "promotion_duration_ms",
                    "1500");

    @TempDir Path temp;

    private static ClusterNode node(NodeId id, @Nullable NodeId primary, SlotSet slots) {
        return new ClusterNode(
                id,
                new HostPort(id.value().substring(0, 1), 1),
                null,
                2,
                NodeFlags.of(
                        NodeFlags.MYSELF
                                | (primary == null ? NodeFlags.PRIMARY : NodeFlags.REPLICA)),
                primary,
                1,
                true,
                slots,
                List.of());
    }

    /// A node whose INFO is empty does not answer.
    private static ClusterSnapshot snapshot(Map<ClusterNode, Map<String, String>> nodes) {
        var reports = new HashMap<HostPort, ClusterSnapshot.Report>();
        nodes.forEach((node, info) -> {
            if (!info.isEmpty()) {
                reports.put(
                        Objects.requireNonNull(node.address()),
                        new ClusterSnapshot.Report.Answered(
                                List.of(node), info, Map.of("cluster_state", "ok")));
            }
        });
        return new ClusterSnapshot(new Topology(List.copyOf(nodes.keySet())), reports);
    }

    private static ClusterSnapshot healthy() {
        return snapshot(
                Map.of(
                        node(A, null, SlotSet.ALL),
                        Map.of("run_id", "1"),
                        node(B, A, SlotSet.EMPTY),
                        Map.of("run_id", "1")));
    }

    private static ClusterSnapshot failedOver(Map<String, String> ofB) {
        return snapshot(
                Map.of(node(A, null, SlotSet.EMPTY), Map.of(), node(B, null, SlotSet.ALL), ofB));
    }

    private static List<String> texts(EventLog log) {
        return log.latest(_ -> true, 100).stream()
                .map(event -> event.object() + " " + event.text())
                .toList();
    }

    @Test
    void
            givenAFailover_whenPolledAgainAndAfterARestartOfTheControlPlane_thenItIsLoggedOnceWithCauseDurationAndLoss()
                    throws Exception {
        var recorder = new EventRecorder(new EventLog(temp), () -> 10_000);
        List.of(healthy(), failedOver(PROMOTED), failedOver(PROMOTED))
                .forEach(snapshot -> recorder.polled(snapshot, false));
        var log = new EventLog(temp);
        new EventRecorder(log, () -> 20_000).polled(failedOver(PROMOTED), false);

        assertThat(texts(log))
                .containsExactly(
                        "a:1 does not answer",
                        "b:1 took over from a:1, which had failed, 1500 ms after their last contact; any writes that it had not received are lost");
        Event failover = log.latest(event -> event.kind() == Event.Kind.FAILOVER, 1).getFirst();
        assertThat(failover.unixMs()).isEqualTo(9600);
        assertThat(failover.details()).containsEntry("possibleLoss", "true");
    }

    /// {@return a cluster whose node shows these flushes, of which the first has the number `first`}
    private static ClusterSnapshot flushed(String run, int first, String... commands) {
        var info =
                new HashMap<>(
                        Map.of(
                                "run_id",
                                run,
                                "flushes",
                                Integer.toString(first + commands.length - 1)));
        for (int i = 0; i < commands.length; i++) {
            info.put(
                    "flush_" + (first + i),
                    "time="
                            + (1000 + first + i)
                            + " user=a,b=c addr=[::1]:"
                            + (first + i)
                            + " db=2 command="
                            + commands[i]);
        }
        return snapshot(Map.of(node(A, null, SlotSet.ALL), info));
    }

    @Test
    void
            givenFlushes_whenTheControlPlaneOrTheNodeRestarts_thenEachIsLoggedOnceWithUserAddressAndTime()
                    throws Exception {
        var recorder = new EventRecorder(new EventLog(temp), () -> 10_000);
        recorder.polled(flushed("x", 1, "FLUSHALL"), false);
        recorder.polled(flushed("x", 1, "FLUSHALL"), false);
        var log = new EventLog(temp);
        recorder = new EventRecorder(log, () -> 20_000);
        recorder.polled(flushed("x", 1, "FLUSHALL", "FLUSHDB ASYNC"), false);
        recorder.polled(flushed("y", 1, "FUNCTION FLUSH"), false);

        assertThat(texts(log))
                .containsExactly(
                        "a:1 FLUSHALL by user a,b=c from [::1]:1",
                        "a:1 FLUSHDB ASYNC in database 2 by user a,b=c from [::1]:2",
                        "a:1 FUNCTION FLUSH by user a,b=c from [::1]:1",
                        "a:1 has restarted, and runs Redis unknown (time of the poll)");
        assertThat(log.latest(event -> event.kind() == Event.Kind.FLUSH, 9))
                .extracting(Event::unixMs)
                .containsExactly(1001L, 1002L, 1001L);
    }

    @Test
    void givenACopyThatWasSetAside_whenTheControlPlaneRestartsOrTheNodeIsReset_thenItIsLoggedOnce()
            throws Exception {
        var info =
                Map.of(
                        "set_aside_0",
                        new SetAsideCopy("lost-1", "lost", 700, 600, 2, 90, SlotSet.ALL)
                                .toString());
        var recorder = new EventRecorder(new EventLog(temp), () -> 10_000);
        recorder.polled(snapshot(Map.of(node(A, null, SlotSet.ALL), info)), false);
        recorder.polled(snapshot(Map.of(node(A, null, SlotSet.ALL), info)), false);
        var log = new EventLog(temp);
        new EventRecorder(log, () -> 20_000)
                .polled(snapshot(Map.of(node(B, null, SlotSet.ALL), info)), false);

        assertThat(texts(log))
                .containsExactly(
                        "a:1 has set 2 keys aside as lost-1; see clusterctl set-aside list");
    }

    @Test
    void givenAClientThatFlushesInALoop_whenPolled_thenItsCallsShareAnEventThatCountsThoseMissed()
            throws Exception {
        var log = new EventLog(temp);

        new EventRecorder(log, () -> 10_000)
                .polled(flushed("x", 41, "FLUSHALL", "FLUSHALL", "FLUSHALL", "SWAPDB 0 1"), false);

        assertThat(texts(log))
                .containsExactly(
                        "a:1 FLUSHALL by user a,b=c from [::1]:41, 3 times; earlier flushes that were not recorded: 40",
                        "a:1 SWAPDB 0 1 by user a,b=c from [::1]:44");
    }

    private static Map<String, String> loaded(LoadReport.State state) {
        var report =
                new LoadReport(
                        "1f",
                        state,
                        new LoadReport.Subject(
                                LoadReport.Action.RESTORE, "alice", "/b/1", 5000, "0-2000", true),
                        new LoadReport.Counts(12, 0, 0, 7, 9, false));
        return ReceivedLoad.fields(List.of(new ReceivedLoad(report, 9000, "ops", "h:5")));
    }

    private static ClusterSnapshot reporting(Map<String, String> ofA, Map<String, String> ofB) {
        return snapshot(Map.of(node(A, null, SlotSet.ALL), ofA, node(B, A, SlotSet.EMPTY), ofB));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SUCCEEDED   | succeeded: 12 keys written, 7 overwritten, 9 deleted",
                "FAILED      | failed: up to 12 keys written; planned: 7 overwritten, 9 deleted",
                "INTERRUPTED | was interrupted: up to 12 keys written; planned: 7 overwritten, 9 deleted"
            })
    void givenALoadWhoseEndOneNodeMissed_whenTheControlPlaneRestarts_thenStartAndEndAreLoggedOnce(
            LoadReport.State end, String outcome) throws Exception {
        var started = loaded(LoadReport.State.STARTED);
        var recorder = new EventRecorder(new EventLog(temp), () -> 10_000);
        recorder.polled(reporting(started, started), false);
        recorder.polled(reporting(started, loaded(end)), false);
        var log = new EventLog(temp);
        new EventRecorder(log, () -> 20_000).polled(reporting(loaded(end), started), false);

        String origin = "; by alice as user ops from h:5; source: /b/1, as of 1970-01-01T00:00:05Z";
        assertThat(texts(log))
                .containsExactly(
                        "cluster restore of slots 0-2000 started; planned: 7 overwritten, 9 deleted"
                                + origin,
                        "cluster restore of slots 0-2000 " + outcome + origin);
        assertThat(log.latest(_ -> true, 1).getFirst().details())
                .containsEntry("state", end.name())
                .containsEntry("deleted", "9");
    }

    @Test
    void givenABackupAndALaterFailure_whenPolledAgain_thenEachIsLoggedOnceWithItsTime()
            throws Exception {
        var made = Map.of(BackupStatus.MADE_FIELD, "7", BackupStatus.PLACE_FIELD, "/b");
        var failed = new HashMap<>(made);
        failed.put(BackupStatus.FAILED_FIELD, "8");
        new EventRecorder(new EventLog(temp), () -> 10_000).polled(reporting(made, made), false);
        var log = new EventLog(temp);
        new EventRecorder(log, () -> 20_000).polled(reporting(made, failed), false);

        assertThat(texts(log))
                .containsExactly(
                        "cluster was backed up to /b",
                        "cluster was not backed up: the backup failed or is partial");
        assertThat(log.latest(_ -> true, 9))
                .extracting(Event::unixMs)
                .containsExactly(7000L, 8000L);
    }

    /// @param losses the count in the record of a lossless shard; null for an async one
    private static Map<String, String> withLosses(
            Map<String, String> info, @Nullable String losses) {
        var all = new HashMap<>(info);
        if (losses != null) {
            all.putAll(Map.of("durability_mode", "lossless", "durability_losses_accepted", losses));
        }
        return all;
    }

    private static Event only(Event.Kind kind, ClusterSnapshot... polls) {
        var events = new SnapshotEvents();
        return assertThat(
                        Stream.of(polls).flatMap(poll -> events.next(poll, 10_000, true).stream()))
                .filteredOn(event -> event.kind() == kind)
                .singleElement()
                .actual();
    }

    @ParameterizedTest
    @CsvSource({
        "none,     1, 1, false, no acknowledged write was lost",
        "accepted, 0, 1, true,  a loss was accepted. It had the writes up to about 1970-01-01T00:00:07Z",
        "possible,  , 0, true,  any writes that it had not received are lost",
        "later,    1, 1, true,  it is not known whether writes were lost"
    })
    void givenAShardThatIsLosslessNow_whenItHasFailedOver_thenTheEventSaysWhatIsKnown(
            String reported,
            @Nullable String lossesBefore,
            String losses,
            String possibleLoss,
            String text) {
        Map<String, String> before = withLosses(Map.of("run_id", "1"), lossesBefore);
        Map<String, String> after = withLosses(PROMOTED, losses);
        after.putAll(Map.of("promotion_loss", reported, "promotion_data_time_ms", "7500"));

        Event event =
                only(
                        Event.Kind.FAILOVER,
                        snapshot(
                                Map.of(
                                        node(A, null, SlotSet.ALL),
                                        before,
                                        node(B, A, SlotSet.EMPTY),
                                        before)),
                        failedOver(after));

        assertThat(event.text()).contains(text);
        assertThat(event.details()).containsEntry("possibleLoss", possibleLoss);
    }

    @Test
    void givenAnAsyncFailover_whenTheOldPrimaryRejoins_thenTheEventsSayHowMuchOfItsLogIsLost()
            throws Exception {
        var promoted = new HashMap<>(PROMOTED);
        promoted.put("promotion_missed_bytes", "300");
        ClusterSnapshot rejoined =
                snapshot(
                        Map.of(
                                node(A, B, SlotSet.EMPTY),
                                Map.of(
                                        "run_id",
                                        "1",
                                        "dropped_logs",
                                        "1",
                                        "dropped_log_bytes",
                                        "420"),
                                node(B, null, SlotSet.ALL),
                                promoted));
        for (int start = 0; start < 2; start++) {
            var recorder = new EventRecorder(new EventLog(temp), () -> 10_000);
            recorder.polled(rejoined, false);
            recorder.polled(rejoined, false);
        }

        assertThat(texts(new EventLog(temp)))
                .satisfiesExactly(
                        text ->
                                assertThat(text)
                                        .contains("at least 300 bytes of the old primary's log"),
                        text -> assertThat(text).contains("a:1", "dropped the last 420 bytes"));
    }

    @Test
    void givenAPromotionThatTheNodeDoesNotReport_whenPolled_thenItsLossIsUnknown() {
        Event event =
                only(
                        Event.Kind.FAILOVER,
                        healthy(),
                        failedOver(withLosses(Map.of("run_id", "2"), "1")));

        assertThat(event.text())
                .endsWith(
                        "unknown reason; it is not known whether writes were lost (time of the poll)");
    }

    @Test
    void givenARestartedPrimary_whenItsLossIsAccepted_thenThatIsAnEvent() {
        var info = Map.of("data_from_files", "1", "data_time_ms", "7000");
        ClusterSnapshot[] polls =
                Stream.of("1", "1", "2", "2")
                        .map(losses ->
                                snapshot(
                                        Map.of(
                                                node(A, null, SlotSet.ALL),
                                                withLosses(info, losses))))
                        .toArray(ClusterSnapshot[]::new);

        assertThat(only(Event.Kind.LOSS_ACCEPTED, polls).details())
                .containsEntry("dataTimeMs", "7000");
    }

    @Test
    void givenALostShard_whenAnotherTakesItsSlots_thenThatIsAnEvent() {
        ClusterNode lost =
                ClusterNodesParser.parse(A.value() + " a:1@2 master,fail - 0 0 1 disconnected 0-99")
                        .getFirst();
        var info = Map.of("run_id", "1");

        Event event =
                only(
                        Event.Kind.LOSS_ACCEPTED,
                        snapshot(
                                Map.of(
                                        lost,
                                        Map.of(),
                                        node(B, null, lost.slots().complement()),
                                        info)),
                        snapshot(Map.of(node(B, null, SlotSet.ALL), info)));

        assertThat(event.text()).contains("100 slots", "It had no data of these slots");
    }

    @Test
    void givenAnOutage_whenTheControlPlaneRestartsDuringIt_thenItsStartAndEndAreLoggedOnce()
            throws Exception {
        ClusterSnapshot down =
                snapshot(
                        Map.of(
                                node(A, null, SlotSet.ALL),
                                Map.of(),
                                node(B, A, SlotSet.EMPTY),
                                Map.of("run_id", "1")));
        var recorder = new EventRecorder(new EventLog(temp), () -> 10_000);
        List.of(healthy(), down, down).forEach(snapshot -> recorder.polled(snapshot, false));
        var log = new EventLog(temp);
        var restarted = new EventRecorder(log, () -> 52_000);
        List.of(down, healthy(), healthy()).forEach(snapshot -> restarted.polled(snapshot, false));

        assertThat(texts(log))
                .containsExactly(
                        "a:1 does not answer (time of the poll)",
                        "cluster does not serve 16384 of 16384 slots (time of the poll)",
                        "a:1 answers again (time of the poll)",
                        "cluster serves all slots again, after about 42 s (time of the poll)");
    }

    @Test
    void givenANewCluster_whenNoNodeAnswers_thenThatIsAnOutageOnlyAfterItHasServed()
            throws Exception {
        var log = new EventLog(temp);
        var recorder = new EventRecorder(log, () -> 1);
        recorder.unanswered();
        recorder.polled(
                snapshot(Map.of(node(A, null, SlotSet.EMPTY), Map.of("run_id", "1"))), true);
        assertThat(texts(log)).isEmpty();

        recorder.polled(snapshot(Map.of(node(A, null, SlotSet.ALL), Map.of("run_id", "1"))), true);
        recorder.unanswered();
        assertThat(texts(log))
                .containsExactly(
                        "a:1 does not answer (time of the poll)",
                        "cluster has no node that answers the control plane (time of the poll)");
    }

    @Test
    void givenAnotherToolMovesSlots_whenPolled_thenThatIsAnEventUnlessAWorkflowRan()
            throws Exception {
        var log = new EventLog(temp);
        var recorder = new EventRecorder(log, () -> 1);
        for (int slots = 1; slots <= 3; slots++) {
            SlotSet moved = SlotSet.of(new SlotRange(0, 10 * slots - 1));
            recorder.polled(
                    snapshot(
                            Map.of(
                                    node(A, null, moved.complement()),
                                    Map.of("run_id", "1"),
                                    node(B, null, moved),
                                    Map.of("run_id", "1"))),
                    slots == 3);
        }

        assertThat(texts(log))
                .containsExactly(
                        "b:1 got 10 slots without a workflow of this control plane (time of the poll)");
    }

    @Test
    void givenManyEventsAndACutLastLine_whenReopened_thenTheLatestAreThereAndNumbersGoOn()
            throws Exception {
        var first = new EventLog(temp, 10);
        IntStream.range(0, 35)
                .forEach(i ->
                        first.add(
                                new Event(i, Event.Kind.ORDER, "x", "y".repeat(10_000), Map.of())));
        Files.writeString(
                temp.resolve("events.jsonl"), "{\"number\":36,\"uni", StandardOpenOption.APPEND);

        new EventLog(temp, 10).add(new Event(99, Event.Kind.ORDER, "x", "last", Map.of()));

        var log = new EventLog(temp, 10);
        assertThat(log.latest(_ -> true, 100))
                .extracting(Event::number)
                .containsExactlyElementsOf(LongStream.rangeClosed(21, 36).boxed().toList());
        assertThat(log.await(35, 0)).extracting(Event::text).containsExactly("last");
        assertThat(Files.size(temp.resolve("events.1.jsonl"))).isLessThan(10_000);
    }

    @Test
    void givenARecovery_whenItsSlotsStillWaitForTheBackup_thenTheOutageGoesOn() throws Exception {
        var log = new EventLog(temp);
        var recorder = new EventRecorder(log, () -> 1);
        ClusterNode node = node(A, null, SlotSet.ALL);
        recorder.polled(snapshot(Map.of(node, Map.of("held_slots_serial", "0"))), false);
        recorder.unanswered();

        recorder.polled(
                snapshot(Map.of(node, Map.of("held_slots_serial", "1", "held_slots", "0-9"))),
                false);
        assertThat(texts(log)).noneMatch(text -> text.contains("serves all slots"));

        recorder.polled(snapshot(Map.of(node, Map.of("held_slots_serial", "1"))), false);
        assertThat(texts(log).getLast()).contains("serves all slots");
    }

    @Test
    void givenOnlyAnEmptyNodeAnswers_whenPolled_thenNoMemberHasJoinedOrLeft() {
        var events = new SnapshotEvents();
        ClusterSnapshot empty =
                snapshot(
                        Map.of(
                                node(new NodeId("c".repeat(40)), null, SlotSet.EMPTY),
                                Map.of("run_id", "1")));

        assertThat(Stream.of(healthy(), empty, healthy()))
                .allMatch(poll -> events.next(poll, 1, false).isEmpty());
    }
}
