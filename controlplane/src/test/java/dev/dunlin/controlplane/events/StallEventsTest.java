// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeStall;
import dev.dunlin.base.cluster.NodeStall.Cause;
import dev.dunlin.base.cluster.NodeStall.Reason;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.StallReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StallEventsTest {
    private static final String PRIMARY = "a".repeat(40);
    private static final String REPLICA = "b".repeat(40);
    private static final HostPort ADDRESS = new HostPort("a", 1);
    private static final Reason SCRIPT = Reason.ofCommand("eval", "app");

    @TempDir Path temp;

    private final Map<String, String> info =
            new HashMap<>(Map.of("run_id", "1", NodeStall.READABLE_FIELD, "1"));
    private final List<NodeStall> stalls = new ArrayList<>();
    private EventLog log;
    private StallEvents events;
    private long nowMs = 1_000_000;
    private int questions;
    private boolean answers = true;

    @BeforeEach
    void startControlPlane() throws IOException {
        log = new EventLog(temp);
        events = new StallEvents(log, this::listings);
    }

    private Map<HostPort, StallReader.Listing> listings(Collection<HostPort> nodes) {
        assertThat(nodes).containsExactly(ADDRESS);
        questions++;
        var fields = new HashMap<String, String>();
        stalls.stream()
                .skip(Math.max(0, stalls.size() - 64))
                .forEach(stall -> fields.put(stall.field(), stall.encode()));
        String run = info.getOrDefault("run_id", "");
        return answers
                ? Map.of(ADDRESS, new StallReader.Listing(run, stalls.size(), NodeStall.of(fields)))
                : Map.of();
    }

    private void stall(long durationMs, Reason reason) {
        stalls.add(new NodeStall(stalls.size() + 1, nowMs, durationMs, reason));
        info.put(NodeStall.TOTAL_FIELD, Integer.toString(stalls.size()));
        nowMs += 1000;
    }

    private void poll() {
        List<ClusterNode> view =
                ClusterNodesParser.parse(
                        PRIMARY
                                + " a:1@2 myself,master - 0 0 1 connected 0-16383\n"
                                + REPLICA
                                + " b:1@2 slave "
                                + PRIMARY
                                + " 0 0 1 connected\n");
        var answer = new ClusterSnapshot.Report.Answered(view, Map.copyOf(info), Map.of());
        events.next(new ClusterSnapshot(new Topology(view), Map.of(ADDRESS, answer)), nowMs)
                .forEach(log::add);
    }

    private List<Event> logged() {
        return log.latest(_ -> true, 10_000);
    }

    @Test
    void givenEachCause_whenPolled_thenItsEventHasItsStartAndNamesWhatWasSlow() {
        long firstMs = nowMs;
        stall(500, Reason.ofCommand("function|load", "caf\u00e9; x"));
        stall(501, Reason.ofCommit(REPLICA));
        stall(502, Reason.ofCommit("copies"));
        List.of(Cause.SYNC, Cause.GC, Cause.FROZEN, Cause.MEMORY)
                .forEach(cause -> stall(200, Reason.of(cause)));
        poll();

        assertThat(logged().getFirst().unixMs()).isEqualTo(firstMs);
        assertThat(logged())
                .extracting(event -> event.object() + " " + event.text())
                .containsExactly(
                        "a:1 ran FUNCTION LOAD for 500 ms, sent by user caf\u00e9; x",
                        "a:1 waited 501 ms for replica b:1 to commit a write",
                        "a:1 waited 502 ms for more in-sync replicas to commit a write",
                        "a:1 waited 200 ms for its disk",
                        "a:1 was paused for 200 ms by garbage collection",
                        "a:1 was frozen for 200 ms (stopped, paused or without CPU)",
                        "a:1 kept a client waiting 200 ms for memory");
    }

    @Test
    void givenRestartsAndALostAnswer_whenPolled_thenEachStallIsLoggedOnceAndOnlyNewsIsAskedFor()
            throws Exception {
        poll();
        stall(101, SCRIPT);
        poll();
        poll();
        startControlPlane();
        poll();
        assertThat(questions).isEqualTo(1);

        stall(102, SCRIPT);
        startControlPlane();
        answers = false;
        poll();
        answers = true;
        poll();
        stalls.clear();
        info.put("run_id", "2");
        stall(103, SCRIPT);
        poll();

        assertThat(logged())
                .extracting(event -> event.details().get("durationMs"))
                .containsExactly("101", "102", "103");
    }

    @Test
    void givenAnOldNodeOrNoRight_whenPolled_thenItIsNotAskedUntilTheRightIsGiven() {
        stall(500, SCRIPT);
        info.remove(NodeStall.READABLE_FIELD);
        poll();
        assertThat(StallReader.obstacle(info)).get().asString().contains("version");

        info.put(NodeStall.READABLE_FIELD, "0");
        poll();
        assertThat(StallReader.obstacle(info)).get().asString().contains("+slowlog|get");
        assertThat(questions).isZero();

        info.put(NodeStall.READABLE_FIELD, "1");
        poll();
        assertThat(logged()).hasSize(1);
    }

    @Test
    void givenAStallEachSecondForAnHour_whenPolled_thenFewEventsCountAllAndALongOneDoesNotWait() {
        for (int second = 0; second < 3600; second++) {
            stall(110, SCRIPT);
            poll();
        }
        assertThat(logged()).hasSizeBetween(60, 200);

        stall(900, Reason.of(Cause.FROZEN));
        poll();

        assertThat(logged().getLast().text()).startsWith("was frozen for 900 ms");
        assertThat(logged())
                .anyMatch(event -> event.text().contains("the longest of 60 such stalls"));
        assertThat(logged().stream().mapToLong(StallEventsTest::counted).sum()).isEqualTo(3601);
    }

    private static long counted(Event event) {
        return Info.number(event.details(), "count", 1) + Info.number(event.details(), "others", 0);
    }

    @Test
    void
            givenMoreDifferentStallsThanTheNodeKeeps_whenPolled_thenTheLongestAreLoggedAndAllCounted() {
        for (int i = 0; i < 300; i++) {
            stall(i == 250 ? 900 : 110, Reason.ofCommand("eval", "user" + i));
        }
        poll();

        assertThat(logged())
                .hasSize(StallFloodRules.BURST)
                .anyMatch(event -> event.text().contains("900 ms"));
        assertThat(logged().getLast().text()).endsWith("not recorded: 280");
    }

    @Test
    void givenACauseOfALaterRelease_whenParsed_thenTheOthersAreRead() {
        assertThat(
                        NodeStall.of(
                                Map.of(
                                        "stall_1", "time=1;ms=100;cause=comet",
                                        "stall_2", "time=2;ms=100;cause=gc;more=1",
                                        "stall_x", "",
                                        "stalls_gc", "1")))
                .containsExactly(new NodeStall(2, 2, 100, Reason.of(Cause.GC)));
    }

    @Test
    void givenAFailover_whenStallsFillTheLogManyTimes_thenItIsKeptAndListed() throws Exception {
        var small = new EventLog(temp, 10);
        small.add(new Event(0, Event.Kind.FAILOVER, "a:1", "took over", Map.of()));
        for (int i = 1; i <= 100; i++) {
            small.add(new Event(i, Event.Kind.STALL, "a:1", "stalled", Map.of()));
        }

        var reopened = new EventLog(temp, 10);
        reopened.add(new Event(200, Event.Kind.NODE_UP, "a:1", "answers", Map.of()));

        assertThat(reopened.latest(_ -> true, 4))
                .extracting(Event::number)
                .containsExactly(1L, 100L, 101L, 102L);
        assertThat(reopened.latest(event -> event.kind() == Event.Kind.STALL, 1000)).hasSize(20);
        assertThat(reopened.await(100, 0)).extracting(Event::number).containsExactly(101L, 102L);
    }

    @Test
    void givenEventsThatWereRecordedLate_whenListedByTime_thenThePeriodHasNoGap() throws Exception {
        var mixed = new EventLog(temp, 10);
        mixed.add(new Event(50, Event.Kind.FAILOVER, "a:1", "took over", Map.of()));
        mixed.add(new Event(10, Event.Kind.NODE_RESTARTED, "b:1", "restarted", Map.of()));
        for (long timeMs : List.of(60L, 70L, 80L, 20L)) {
            mixed.add(new Event(timeMs, Event.Kind.STALL, "a:1", "stalled", Map.of()));
        }

        assertThat(mixed.latestByTime(_ -> true, 4))
                .extracting(Event::unixMs)
                .containsExactly(50L, 60L, 70L, 80L);
    }
}
