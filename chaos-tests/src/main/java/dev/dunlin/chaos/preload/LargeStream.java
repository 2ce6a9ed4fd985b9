// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import static dev.dunlin.chaos.traffic.Request.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A stream whose entries are all pending. A step adds and delivers an entry. It also claims an older one, or acknowledges and deletes it.
record LargeStream(Elements elements) implements Shape {
    private static final String GROUP = "g";
    private static final String CLAIMER = "claimer";
    private static final int CONSUMERS = 3;
    private static final Set<String> GROUP_FIELDS = Set.of("name", "pending", "last-delivered-id");

    @Override
    public List<List<String>> load(Page page) {
        List<List<String>> commands = new ArrayList<>();
        IntStream.range(page.first(), page.end()).forEach(index -> commands.add(add(index)));
        if (page.first() == 0) {
            commands.add(command("XGROUP", "CREATE", elements.key(), GROUP, 0));
        }
        commands.add(deliver(page.first()));
        return commands;
    }

    @Override
    public List<List<String>> write(int step) {
        String key = elements.key();
        int added = elements.count() + step - 1;
        String id = id(elements.indexOf(step));
        return Elements.removes(step)
                ? List.of(
                        add(added),
                        deliver(added),
                        command("XACK", key, GROUP, id),
                        command("XDEL", key, id))
                : List.of(
                        add(added), deliver(added), command("XCLAIM", key, GROUP, CLAIMER, 0, id));
    }

    @Override
    public Stream<Check> checks(int steps) {
        String key = elements.key();
        IntFunction<List<Integer>> changes = elements.changes(steps);
        int added = elements.count() + steps;
        long left =
                IntStream.range(0, added).filter(index -> !isDeleted(changes.apply(index))).count();
        return Stream.concat(
                Stream.of(
                        new Check(command("XLEN", key), command(left)),
                        new Check(
                                command("XINFO", "GROUPS", key),
                                command(GROUP, left, id(added - 1)),
                                LargeStream::groupFields)),
                Page.upTo(added).flatMap(page -> checks(page, changes)));
    }

    private Stream<Check> checks(Page page, IntFunction<List<Integer>> changes) {
        List<String> entries = new ArrayList<>();
        List<String> pending = new ArrayList<>();
        for (int index = page.first(); index < page.end(); index++) {
            List<Integer> steps = changes.apply(index);
            if (!isDeleted(steps)) {
                entries.addAll(List.of(id(index), "v", elements.text(index)));
                pending.addAll(
                        command(
                                id(index),
                                steps.isEmpty() ? consumer(index) : CLAIMER,
                                1 + steps.size()));
            }
        }
        String first = id(page.first());
        String last = id(page.end() - 1);
        return Stream.of(
                new Check(command("XRANGE", elements.key(), first, last), entries),
                new Check(
                        command("XPENDING", elements.key(), GROUP, first, last, PAGE),
                        pending,
                        LargeStream::withoutIdleTimes));
    }

    /// A deleted entry cannot be claimed, so it never returns.
    private static boolean isDeleted(List<Integer> steps) {
        return steps.stream().anyMatch(Elements::removes);
    }

    /// A row of XPENDING is id, consumer, idle time and delivery count.
    private static List<String> withoutIdleTimes(List<String> rows) {
        return IntStream.range(0, rows.size())
                .filter(at -> at % 4 != 2)
                .mapToObj(rows::get)
                .toList();
    }

    private static List<String> groupFields(List<String> pairs) {
        return IntStream.range(1, pairs.size())
                .filter(at -> GROUP_FIELDS.contains(pairs.get(at - 1)))
                .mapToObj(pairs::get)
                .toList();
    }

    private List<String> add(int index) {
        return command("XADD", elements.key(), id(index), "v", elements.text(index));
    }

    /// {@return the command that delivers all new entries, which begin at `index`}
    private List<String> deliver(int index) {
        return command(
                "XREADGROUP", "GROUP", GROUP, consumer(index), "STREAMS", elements.key(), ">");
    }

    private static String consumer(int index) {
        return "c" + index / PAGE % CONSUMERS;
    }

    private static String id(int index) {
        return (index + 1) + "-0";
    }
}
