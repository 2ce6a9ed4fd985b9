// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import static dev.dunlin.base.cluster.BusHistory.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.BusHistory;
import dev.dunlin.base.cluster.BusHistory.Absence;
import dev.dunlin.base.cluster.BusHistory.Outage;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot.Report;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The times and the order of events, in one shard of three nodes and in virtual time.
class EventTimesTest {
    /// The control plane's clock at the true time 0.
    private static final long EPOCH_MS = 1_000_000_000;

    private static final class Member {
        final NodeId id;
        final HostPort address;
        final List<Absence> absences = new ArrayList<>();
        final List<Outage> outages = new ArrayList<>();
        final Map<String, String> fields = new HashMap<>();
        SlotSet slots = SlotSet.EMPTY;
        String state = "ok";
        long startMs;
        long promotedMs = NEVER;
        @Nullable Reason silence;

        Member(String name) {
            id = new NodeId(name.repeat(40));
            address = new HostPort(name, 1);
        }

        void restart(long nowMs) {
            startMs = nowMs;
            silence = null;
            absences.clear();
            outages.clear();
        }
    }

    private final Member a = new Member("a");
    private final Member b = new Member("b");
    private final Member c = new Member("c");
    private Member owner = a;
    private long nowMs;
    private long skewMs;
    private EventLog log;
    private EventRecorder recorder;

    @TempDir Path temp;

    @BeforeEach
    void start() throws IOException {
        startControlPlane();
        poll(1_000);
    }

    private void startControlPlane() throws IOException {
        log = new EventLog(temp);
        recorder = new EventRecorder(log, () -> EPOCH_MS + nowMs + skewMs);
    }

    /// The answers arrive 700 ms before the poll ends.
    private void poll(long atMs) {
        var nodes = new ArrayList<ClusterNode>();
        var reports = new HashMap<HostPort, Report>();
        for (Member member : List.of(a, b, c)) {
            SlotSet slots = member == owner ? SlotSet.ALL.minus(c.slots) : member.slots;
            int role = !slots.isEmpty() ? NodeFlags.PRIMARY : NodeFlags.REPLICA;
            var node =
                    new ClusterNode(
                            member.id,
                            member.address,
                            null,
                            2,
                            NodeFlags.of(NodeFlags.MYSELF | role),
                            slots.isEmpty() ? owner.id : null,
                            1,
                            true,
                            slots,
                            List.of());
            nodes.add(node);
            reports.put(
                    member.address,
                    member.silence != null
                            ? new Report.Silent(
                                    new NodeException(member.address, member.silence, ""))
                            : new Report.Answered(
                                    List.of(node),
                                    info(member, atMs),
                                    Map.of("cluster_state", member.state),
                                    Map.of(),
                                    List.of(),
                                    EPOCH_MS + atMs + skewMs));
        }
        nowMs = atMs + 700;
        recorder.polled(new ClusterSnapshot(new Topology(nodes), reports), false);
    }

    private Map<String, String> info(Member member, long atMs) {
        var info =
                new HashMap<>(
                        new BusHistory(member.startMs > 0, member.absences, member.outages)
                                .fields(atMs));
        info.putAll(member.fields);
        info.put("run_id", member.address.host() + member.startMs);
        info.put("started_ms_ago", Long.toString(atMs - member.startMs));
        if (member.promotedMs != NEVER) {
            info.put("promotions", "1");
            info.put("promotion_cause", "failure");
            info.put("promotion_loss", "possible");
            info.put("promotion_replaced", a.id.value());
            info.put("promotion_ms_ago", Long.toString(atMs - member.promotedMs));
        }
        return info;
    }

    /// {@return the events in the order of the log; `~` marks the time of a poll}
    private List<String> story() {
        return log.latest(_ -> true, 100).stream()
                .map(event ->
                        (EventTime.of(event).ofPoll() ? "~" : "")
                                + (event.unixMs() - EPOCH_MS)
                                + " "
                                + event.kind()
                                + " "
                                + event.object())
                .toList();
    }

    private String lastOutage() {
        return log.latest(event -> event.kind() == Event.Kind.CLUSTER_UP, 1).getFirst().text();
    }

    /// `a` is last heard at 2 s, and replaced at 3.5 s.
    private void failOver(long backMs) {
        b.absences.clear();
        c.absences.clear();
        b.outages.clear();
        b.absences.add(new Absence(1, a.id, 1_700, 3_400, backMs));
        c.absences.add(new Absence(1, a.id, 2_000, 3_400, backMs));
        b.outages.add(new Outage(2, a.id, 16384, false, 1_700, 3_490));
        b.promotedMs = 3_500;
        owner = b;
    }

    private static List<String> failover(String... then) {
        var story =
                new ArrayList<>(
                        List.of(
                                "2000 NODE_DOWN a:1",
                                "2000 CLUSTER_DOWN cluster",
                                "3500 FAILOVER b:1",
                                "3500 CLUSTER_UP cluster"));
        story.addAll(List.of(then));
        return story;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenAKilledPrimary_whenPolled_thenItsFailurePrecedesTheFailover(boolean duringTheOutage) {
        a.silence = Reason.UNREACHABLE;
        if (duringTheOutage) {
            c.absences.add(new Absence(1, a.id, 2_000, NEVER, NEVER));
            poll(2_500);
        }
        failOver(NEVER);
        poll(6_000);
        poll(11_000);

        assertThat(story()).isEqualTo(failover());
        assertThat(lastOutage()).endsWith("after 1.5 s");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3_600_000, -3_600_000})
    void givenAFreezeWithoutAControlPlane_whenItStartsTwiceWithAnyClock_thenAllIsLoggedOnce(
            long secondSkewMs) throws IOException {
        failOver(9_000);
        startControlPlane();
        poll(60_000);
        skewMs = secondSkewMs;
        poll(65_000);
        startControlPlane();
        poll(70_000);

        assertThat(story()).isEqualTo(failover("9000 NODE_UP a:1"));
    }

    @Test
    void givenAKilledPrimary_whenItHasRestartedAndFailedAgainUnseen_thenEachStepIsLogged()
            throws IOException {
        failOver(9_500);
        a.restart(9_000);
        b.absences.add(new Absence(3, a.id, 20_000, 23_000, 25_000));
        for (int start = 0; start < 2; start++) {
            startControlPlane();
            poll(60_000 + start);
        }

        assertThat(story())
                .isEqualTo(
                        failover(
                                "9000 NODE_RESTARTED a:1",
                                "20000 NODE_DOWN a:1",
                                "25000 NODE_UP a:1"));
    }

    @Test
    void givenARestartThatIsTooQuickForAFailure_whenPolled_thenItsStartIsKnownToo() {
        c.restart(2_400);
        a.absences.add(new Absence(1, c.id, 2_000, NEVER, 2_900));
        poll(6_000);
        poll(11_000);

        assertThat(story()).containsExactly("2000 NODE_DOWN c:1", "2400 NODE_RESTARTED c:1");
    }

    @Test
    void givenANodeThatWasCutOff_whenItReportsAllOthersAsAbsent_thenOnlyItselfWasDown() {
        c.absences.add(new Absence(1, a.id, 2_000, NEVER, 9_000));
        c.absences.add(new Absence(2, b.id, 2_000, NEVER, NEVER));
        a.absences.add(new Absence(1, c.id, 2_000, 5_000, 9_000));
        startAndPoll(11_000);

        assertThat(story()).containsExactly("2000 NODE_DOWN c:1", "9000 NODE_UP c:1");
    }

    private void startAndPoll(long atMs) {
        recorder = new EventRecorder(log, () -> EPOCH_MS + nowMs);
        poll(atMs);
    }

    @Test
    void givenAPrimaryThatStillAnswersUs_whenTheOthersHaveFailedIt_thenItIsDownUntilTheyHearIt() {
        poll(3_000);
        failOver(NEVER);
        poll(6_000);
        poll(8_000);
        failOver(9_000);
        poll(11_000);

        assertThat(story())
                .containsSubsequence("3000 NODE_DOWN a:1", "3500 FAILOVER b:1", "9000 NODE_UP a:1")
                .hasSize(5);
    }

    @Test
    void givenASlowPrimary_whenItsAnswerIsLate_thenThatIsNoEventUntilItTimesOut() {
        b.absences.add(new Absence(1, a.id, 2_000, NEVER, NEVER));
        a.silence = Reason.LATE;
        poll(4_000);
        assertThat(story()).isEmpty();

        a.silence = Reason.TIMEOUT;
        poll(9_000);
        a.silence = null;
        b.absences.set(0, new Absence(1, a.id, 2_000, NEVER, 10_000));
        poll(14_000);

        assertThat(story())
                .containsExactly(
                        "2000 NODE_DOWN a:1",
                        "2000 CLUSTER_DOWN cluster",
                        "10000 NODE_UP a:1",
                        "10000 CLUSTER_UP cluster");
    }

    @Test
    void givenAllNodesAreKilled_whenTheyReturnLater_thenTheirFailuresKeepTheirTime() {
        nowMs = 2_400;
        recorder.unanswered();
        recorder.unanswered();
        a.restart(22_000);
        b.silence = Reason.UNREACHABLE;
        c.silence = Reason.UNREACHABLE;
        a.outages.add(new Outage(1, a.id, 16384, true, 22_500, 24_500));
        poll(26_000);

        assertThat(story())
                .containsExactly(
                        "~2400 NODE_DOWN a:1",
                        "~2400 NODE_DOWN b:1",
                        "~2400 NODE_DOWN c:1",
                        "~2400 CLUSTER_DOWN cluster",
                        "22000 NODE_RESTARTED a:1",
                        "24500 CLUSTER_UP cluster");
        assertThat(lastOutage()).endsWith("after about 23 s");
    }

    @Test
    void givenAllWasDownWithTheControlPlane_whenItStarts_thenTheOutageHasOnlyALeastLength() {
        a.restart(22_000);
        a.outages.add(new Outage(1, a.id, 16384, true, 22_500, 24_500));
        startAndPoll(26_000);
        startAndPoll(31_000);

        assertThat(story())
                .containsExactly(
                        "22000 NODE_RESTARTED a:1",
                        "22500 CLUSTER_DOWN cluster",
                        "24500 CLUSTER_UP cluster");
        assertThat(lastOutage()).endsWith("after at least 2.0 s");
    }

    @Test
    void givenSlotsThatWaitForABackup_whenTheBusHasEndedItsOutage_thenItLastsUntilTheRelease() {
        a.silence = Reason.UNREACHABLE;
        failOver(NEVER);
        b.fields.putAll(Map.of("held_slots_serial", "1", "held_slots", "0-9"));
        poll(6_000);
        b.fields.remove("held_slots");
        poll(11_000);
        poll(16_000);

        assertThat(story()).hasSize(4).endsWith("~11700 CLUSTER_UP cluster");
    }

    @Test
    void
            givenAFailedPrimary_whenAPollFindsTheOthersStoppedToo_thenOnlyItsSlotsDateFromItsFailure() {
        c.slots = SlotSet.of(0);
        a.silence = Reason.TIMEOUT;
        c.absences.add(new Absence(1, a.id, 2_000, 7_000, NEVER));
        c.state = "fail";
        poll(7_100);

        Event down = log.latest(event -> event.kind() == Event.Kind.CLUSTER_DOWN, 1).getFirst();
        assertThat(down.unixMs()).isEqualTo(EPOCH_MS + 2_000);
        assertThat(down.text())
                .isEqualTo(
                        "does not serve 16383 of 16384 slots; when the failure was detected, other shards stopped too");
        assertThat(down.details()).containsEntry("slots", "1-16383");
    }

    @ParameterizedTest
    @EnumSource(names = {"LATE", "TIMEOUT"})
    void givenAnOutageThatHasEnded_whenAnOwnerMissesTheFirstPoll_thenItKeepsTheNodesTime(
            Reason silence) {
        c.slots = SlotSet.of(0);
        c.outages.add(new Outage(1, c.id, 1, false, 22_500, 24_500));
        a.silence = silence;
        startAndPoll(40_000);
        a.silence = null;
        poll(70_000);

        assertThat(story())
                .containsExactly("22500 CLUSTER_DOWN cluster", "24500 CLUSTER_UP cluster");
    }
}
