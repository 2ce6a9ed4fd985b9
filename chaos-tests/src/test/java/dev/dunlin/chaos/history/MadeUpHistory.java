// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes histories by hand. Each event comes one millisecond after the one before. Nodes n1 and n4 are shard 0; n2 and n5 are shard 1.
public final class MadeUpHistory {
    private final HistoryBuilder builder;
    private final List<Event> events = new ArrayList<>();
    private final Map<String, List<Long>> journals = new TreeMap<>();
    private final Map<String, Integer> positions = new HashMap<>();
    private int processes;

    public MadeUpHistory() {
        this(true);
    }

    public MadeUpHistory(boolean syncsAlways) {
        builder =
                new HistoryBuilder(
                        new HistoryHeader(
                                42, "sample", "dunlin", "netns", 1000, 7, syncsAlways, false));
    }

    /// {@return a history that begins with two shards and a fault}
    public static MadeUpHistory ofCluster() {
        return new MadeUpHistory().withRoles();
    }

    public MadeUpHistory withRoles() {
        return role("n1", "primary:1")
                .role("n4", "replica:1")
                .role("n2", "primary:2")
                .role("n5", "replica:2")
                .fault("pause", "n1");
    }

    public MadeUpHistory role(String node, String role) {
        add(
                Event.OBSERVER,
                Event.Kind.INFO,
                "",
                Event.ROLE,
                node,
                role,
                "-",
                0,
                Integer.toString((node.charAt(1) - '1') % 3));
        return this;
    }

    /// n4 replaces n1.
    public MadeUpHistory failover() {
        return role("n4", "primary:7").role("n1", "replica:7");
    }

    public MadeUpHistory observe(String function, String node) {
        add(Event.OBSERVER, Event.Kind.INFO, "", function, node, null, "-", 0, null);
        return this;
    }

    /// A migration that began after this time has failed.
    public MadeUpHistory migrationFailed(long sinceNs, String reason) {
        add(
                Event.OBSERVER,
                Event.Kind.INFO,
                "",
                Event.MIGRATION_FAILED,
                "n1",
                Long.toString(sinceNs),
                "-",
                0,
                reason);
        return this;
    }

    /// A fault that is healed at once.
    public MadeUpHistory fault(String name, String node) {
        return fault(name, node, Event.Kind.OK, () -> {});
    }

    /// @param healed FAIL if the fault had no effect
    public MadeUpHistory fault(String name, String node, Event.Kind healed, Runnable meanwhile) {
        String number = Integer.toString(events.size());
        add(Event.NEMESIS, Event.Kind.INVOKE, "", name, node, number, "-", 0, null);
        add(Event.NEMESIS, Event.Kind.OK, "", name, node, number, "-", 0, null);
        meanwhile.run();
        add(Event.NEMESIS, Event.Kind.INVOKE, "", "heal-" + name, node, number, "-", 0, null);
        add(Event.NEMESIS, healed, "", "heal-" + name, node, number, "-", 0, null);
        return this;
    }

    /// A probe's write that is in the final journal.
    public MadeUpHistory kept(String node, String tag) {
        return kept(node, "probe", "write", tag + "journal", "", "1");
    }

    public MadeUpHistory kept(
            String node,
            String workload,
            String function,
            String key,
            String argument,
            @Nullable String result) {
        List<Long> journal = journalOf(key);
        journal.add((long) events.size());
        positions.put(key.substring(0, 3), journal.size());
        return operation(
                node, workload, function, key, argument, Event.Kind.OK, result, journal.size());
    }

    /// A blocking take on n1 that is answered after `meanwhile`, and is in the final journal.
    public void blocked(
            String workload,
            String key,
            String argument,
            @Nullable String result,
            Runnable meanwhile) {
        int process = processes++;
        long index = events.size();
        String function = Event.BLOCKING_TAKE;
        add(process, Event.Kind.INVOKE, workload, function, key, argument, "n1", 0, null);
        meanwhile.run();
        List<Long> journal = journalOf(key);
        journal.add(index);
        add(process, Event.Kind.OK, workload, function, key, result, "n1", journal.size(), null);
    }

    /// A probe's write that was acknowledged and is not in the final journal.
    public MadeUpHistory lost(String node, String tag) {
        return lost(node, "probe", "write", tag + "journal", "", "1");
    }

    public MadeUpHistory lost(
            String node,
            String workload,
            String function,
            String key,
            String argument,
            @Nullable String result) {
        journalOf(key);
        return operation(
                node,
                workload,
                function,
                key,
                argument,
                Event.Kind.OK,
                result,
                positions.merge(key.substring(0, 3), 1, Integer::sum));
    }

    /// A write that n1 has refused together with its journal entry.
    public MadeUpHistory refused(String workload, String function, String key, String argument) {
        return operation(
                "n1",
                workload,
                function,
                key,
                argument,
                Event.Kind.FAIL,
                null,
                Event.ENTRY_REFUSED);
    }

    /// WAIT confirms the last operation.
    public MadeUpHistory confirmed() {
        Event last = events.getLast();
        return operation(
                last.node(),
                "probe",
                Event.WAIT,
                last.key(),
                Long.toString(last.index() - 1),
                Event.Kind.OK,
                Event.CONFIRMED,
                Event.NO_ENTRY);
    }

    /// Puts the last operation into the final journal, whatever its outcome was.
    public MadeUpHistory inJournal() {
        journalOf(events.getLast().key()).add(events.getLast().index() - 1);
        return this;
    }

    public MadeUpHistory operation(
            String node,
            String workload,
            String function,
            String key,
            String argument,
            Event.Kind kind,
            @Nullable String result,
            int position) {
        add(processes, Event.Kind.INVOKE, workload, function, key, argument, node, 0, null);
        add(processes++, kind, workload, function, key, result, node, position, null);
        return this;
    }

    /// The next operation belongs to the process of the last one.
    public MadeUpHistory sameProcess() {
        processes--;
        return this;
    }

    public MadeUpHistory pass(int ms) {
        IntStream.range(0, ms).forEach(_ -> observe("tick", "-"));
        return this;
    }

    /// What follows are final reads.
    public MadeUpHistory healed() {
        return observe(Event.FINAL_READS, "all");
    }

    public long nowNs() {
        return events.size() * 1_000_000L;
    }

    /// Reads the journals.
    public History end() {
        healed();
        journals.forEach((tag, entries) ->
                operation(
                        "n4",
                        "",
                        Event.JOURNAL_READ,
                        tag + "journal",
                        "0",
                        Event.Kind.OK,
                        entries.stream().map(String::valueOf).collect(Collectors.joining(",")),
                        Event.NO_ENTRY));
        return withoutJournals();
    }

    public History withoutJournals() {
        return builder.build();
    }

    private List<Long> journalOf(String key) {
        return journals.computeIfAbsent(
                key.substring(0, key.indexOf('}') + 1), _ -> new ArrayList<>());
    }

    private void add(
            int process,
            Event.Kind kind,
            String workload,
            String function,
            String key,
            @Nullable String value,
            String node,
            int position,
            @Nullable String detail) {
        var event =
                new Event(
                        events.size(),
                        nowNs(),
                        process,
                        kind,
                        workload,
                        function,
                        key,
                        value,
                        node,
                        position,
                        detail);
        events.add(event);
        builder.add(event);
    }
}
