// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import dev.dunlin.chaos.checker.Journals;
import dev.dunlin.chaos.checker.Violation;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Workload;
import dev.dunlin.chaos.traffic.FollowingClient;
import dev.dunlin.chaos.traffic.Pace;
import dev.dunlin.chaos.traffic.Request;
import dev.dunlin.chaos.workload.Workloads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The data in the slots that migrate: strings that do not change, and a list that is long enough to be sent in pieces. One client appends to that list.
///
/// Thread: the runner's; the client has its own.
final class MigrationData implements Workload {
    static final int SLOTS = 16;
    static final int MAXMEMORY_BYTES = 6 << 20;

    /// A hash tag for each slot that migrates.
    static final List<String> TAGS = AdminClient.tags(SLOTS);

    /// A hash tag for a slot that stays in the first shard, and one for the second shard.
    static final List<String> STAYING = List.of(Workloads.TAGS.get(0), Workloads.TAGS.get(2));

    private static final int STRINGS = 160;
    private static final int LIST_ELEMENTS = 300;
    private static final int BALLAST_BYTES = 32 << 10;
    private static final double APPENDS_PER_SECOND = 25;
    private static final String VALUE = DataSet.text(2000, new SplittableRandom(1));

    private final boolean maxmemory;
    private final AtomicLong appended = new AtomicLong();
    private String list = "";
    private Optional<List<String>> elements = Optional.empty();
    private boolean stringsKept;

    /// @param maxmemory whether the source, and in half of the runs the target, is filled beyond its limit with keys that it may evict
    MigrationData(boolean maxmemory) {
        this.maxmemory = maxmemory;
    }

    @Override
    public String name() {
        return "long-list";
    }

    @Override
    public void start(RunContext run) {
        list = TAGS.getFirst() + run.recorder().id() + ":" + name();
        ChaosNode owner = run.ownerOf(TAGS.getFirst());
        for (String tag : STAYING) {
            try (var primary = new AdminClient(run.cluster(), run.ownerOf(tag))) {
                boolean isSource = primary.node().equals(owner);
                // A full target refuses the keys, so the later steps need one that has room.
                load(primary, tag, isSource, maxmemory && (isSource || run.random().nextBoolean()));
            }
        }
        run.traffic()
                .start(
                        name(),
                        stopped -> {
                            try (var client =
                                    new FollowingClient(
                                            run.cluster(),
                                            run.recorder(),
                                            owner,
                                            RunContext.GROUP_B,
                                            Duration.ofSeconds(4))) {
                                var pace = new Pace(APPENDS_PER_SECOND);
                                for (int i = 0; !stopped.getAsBoolean(); i++, pace.await()) {
                                    if (client.send(
                                                    new Request(
                                                            name(),
                                                            Event.WRITE,
                                                            list,
                                                            "e" + i,
                                                            List.of(
                                                                    Request.command(
                                                                            "RPUSH", list,
                                                                            "e" + i))))
                                            .isOk()) {
                                        appended.incrementAndGet();
                                    }
                                }
                            }
                        });
    }

    private void load(AdminClient primary, String stayingTag, boolean isSource, boolean full) {
        if (isSource) {
            primary.callAll(STRINGS, i -> new String[] {"SET", string(i), VALUE + i});
            primary.callAll(LIST_ELEMENTS, _ -> new String[] {"RPUSH", list, VALUE});
        }
        String ballast = "b".repeat(BALLAST_BYTES);
        // A quarter of the source's ballast is in the slots that migrate.
        primary.callAll(
                full ? MAXMEMORY_BYTES / BALLAST_BYTES : 0,
                i ->
                        new String[] {
                            "SET",
                            (isSource && i % 4 == 0 ? TAGS.get(i / 4 % SLOTS) : stayingTag)
                                    + "ballast"
                                    + i,
                            ballast,
                            "EX",
                            "3600"
                        });
        if (primary.number("WAIT", "1", "50000") != 1) {
            throw new HarnessException("the replica of " + primary.node() + " is not in sync");
        }
    }

    /// {@return whether `count` more appends were acknowledged in time}
    boolean awaitAppends(int count, Duration limit) {
        long wanted = appended.get() + count;
        return Cluster.await(limit, () -> appended.get() >= wanted);
    }

    /// Reads all data from the one owner of the slots, after the clients were stopped.
    void readFrom(AdminClient owner) {
        elements =
                Optional.of(
                        owner.list("LRANGE", list, "0", "-1").stream().map(Reply::asText).toList());
        stringsKept =
                IntStream.range(0, STRINGS)
                        .allMatch(i -> owner.call("GET", string(i)).asText().equals(VALUE + i));
    }

    @Override
    public List<Claim> judge(Evidence evidence) {
        if (elements.isEmpty()) {
            return List.of();
        }
        boolean whole =
                stringsKept && Collections.frequency(elements.get(), VALUE) == LIST_ELEMENTS;
        List<Operation> appends =
                evidence.history().operations().stream()
                        .filter(each -> each.workload().equals(name()))
                        .toList();
        return List.of(
                Claim.safety(
                        evidence.kind(),
                        name(),
                        "data from before the migration is kept",
                        whole,
                        whole ? "held" : "some is missing",
                        List.of()),
                Claim.of(
                        evidence.kind(),
                        name(),
                        "the long list agrees with the journal",
                        appends.size() + " appends",
                        differences(
                                appends,
                                new Journals(evidence.history())::isKept,
                                elements.get())));
    }

    /// {@return appends that are there twice, or although they were refused, or missing although the journal has them}
    static List<Violation> differences(
            List<Operation> appends, Predicate<Operation> inJournal, List<String> elements) {
        List<Violation> found = new ArrayList<>();
        for (Operation append : appends) {
            int count = Collections.frequency(elements, append.argument());
            if (count > (append.kind() == Event.Kind.FAIL ? 0 : 1)
                    || (count == 0 && append.ok() && inJournal.test(append))) {
                found.add(
                        new Violation(
                                append.invokeNs(),
                                append.describe() + " is there " + count + " times"));
            }
        }
        return found;
    }

    /// {@return how many keys a node has in the slots that migrate}
    static long keys(AdminClient node) {
        return IntStream.range(0, SLOTS)
                .mapToLong(
                        slot -> node.number("CLUSTER", "COUNTKEYSINSLOT", Integer.toString(slot)))
                .sum();
    }

    private static String string(int number) {
        return TAGS.get(number % SLOTS) + number;
    }
}
