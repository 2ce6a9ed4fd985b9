// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The latest events. Stalls can be frequent, so they have files of their own, and never push out a failover.
///
/// Thread: any.
public final class EventLog {
    private static final int EVENTS_PER_FILE = 5000;
    private static final Comparator<Event> BY_NUMBER = Comparator.comparingLong(Event::number);

    private final EventFiles rare;
    private final EventFiles stalls;

    /// Reads the files in `directory`, if there are any.
    public EventLog(Path directory) throws IOException {
        this(directory, EVENTS_PER_FILE);
    }

    EventLog(Path directory, int eventsPerFile) throws IOException {
        rare = new EventFiles(directory, "events", eventsPerFile);
        stalls = new EventFiles(directory, "stalls", eventsPerFile);
    }

    synchronized void add(Event unnumbered) {
        var event =
                new Event(
                        lastNumber() + 1,
                        unnumbered.unixMs(),
                        unnumbered.kind(),
                        unnumbered.object(),
                        unnumbered.text(),
                        unnumbered.details());
        (event.kind() == Event.Kind.STALL ? stalls : rare).add(event);
        notifyAll();
    }

    /// {@return the `limit` matching events that were recorded last, oldest first} Stalls get more than half of the places only if no others need them.
    public synchronized List<Event> latest(Predicate<Event> wanted, int limit) {
        List<Event> others = rare.newestFirst().filter(wanted).limit(limit).toList();
        int stallsMax = Math.max(limit / 2, limit - others.size());
        return Stream.concat(others.stream(), stalls.newestFirst().filter(wanted).limit(stallsMax))
                .sorted(BY_NUMBER.reversed())
                .limit(limit)
                .toList()
                .reversed();
    }

    /// {@return the `limit` matching events that happened last, in the order of recording} An event may be recorded long after its time.
    public synchronized List<Event> latestByTime(Predicate<Event> wanted, int limit) {
        return Stream.concat(rare.newestFirst(), stalls.newestFirst())
                .filter(wanted)
                .sorted(Comparator.comparingLong(Event::unixMs).thenComparing(BY_NUMBER).reversed())
                .limit(limit)
                .sorted(BY_NUMBER)
                .toList();
    }

    /// Waits until there are events with a number above `after`, or `millis` have passed. {@return these, oldest first}
    public synchronized List<Event> await(long after, long millis) throws InterruptedException {
        long deadlineNs = System.nanoTime() + millis * 1_000_000;
        for (long leftMs = millis;
                lastNumber() <= after && leftMs > 0;
                leftMs = (deadlineNs - System.nanoTime()) / 1_000_000) {
            wait(leftMs);
        }
        return Stream.of(rare, stalls)
                .flatMap(files -> files.newestFirst().takeWhile(event -> event.number() > after))
                .sorted(BY_NUMBER)
                .toList();
    }

    /// {@return the number of the latest event; 0 if there is none}
    public synchronized long lastNumber() {
        return Math.max(rare.lastNumber(), stalls.lastNumber());
    }
}
