// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.live;

import dev.dunlin.backup.follow.Backlog;
import dev.dunlin.backup.follow.Counters;
import dev.dunlin.backup.follow.RoundRules;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.ServerInfo;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A server with several databases, whose clients act between any two steps of its follower. Announcements arrive late, but in order.
final class SimulatedPrimary implements RoundRules.Source {
    static final int DATABASES = 4;
    static final long STEP_NS = 10_000_000;
    static final long LARGE_BYTES = 50 << 20;

    /// @param silent whether it can change without an announcement
    record Value(long version, long bytes, boolean silent, long expiresNs) {}

    enum Event {
        SET,
        SET_LARGE,
        SET_STREAM,
        SET_WITH_TTL,
        DELETE,
        MOVE,
        RENAME,
        CHANGE_SILENTLY,
        /// Creates or extends a key, and counts no change.
        FAILED_BITFIELD,
        FLUSH_DB,
        FLUSH_ALL,
        SWAP_DB,
        SAVE,
        RESET_STATISTICS,
        /// A replica takes the data as it is now.
        REPLICATE,
        /// The replica takes over, without the later writes.
        FAIL_OVER,
        /// The server loads the replica's data and is promoted again, and keeps its connections.
        FAIL_OVER_AND_BACK,
        DROP_CONNECTION
    }

    private final RandomGenerator random;
    private final int names;
    private final List<SortedMap<String, Value>> databases = new ArrayList<>();

    /// Empty stands for a flush.
    private final Queue<Optional<String>> inFlight = new ArrayDeque<>();

    private final Map<String, Long> calls = new TreeMap<>();
    private List<SortedMap<String, Value>> replica;
    private List<Event> events = List.of();
    private double eventsPerStep;
    private long stepsWithClients = Long.MAX_VALUE;
    private @Nullable Backlog subscriber;
    private long nowNs;
    private long versions;
    private long changes;
    private long saves;
    private long expired;
    private long replicationId;
    private boolean writtenSinceCounters;

    SimulatedPrimary(RandomGenerator random, int names) {
        this.random = random;
        this.names = names;
        for (int i = 0; i < DATABASES; i++) {
            databases.add(new TreeMap<>());
        }
        replica = snapshot(databases);
    }

    /// Lets clients choose among these events, of which any may be listed several times.
    void startClients(List<Event> choice, double perStep) {
        events = choice;
        eventsPerStep = perStep;
    }

    void stopClientsAfter(int steps) {
        stepsWithClients = steps;
    }

    void subscribe(Backlog backlog) {
        inFlight.clear();
        subscriber = backlog;
    }

    long nowNs() {
        return nowNs;
    }

    /// {@return whether a client has written since the counters were last read} No verdict can know of that.
    boolean isWrittenSinceCounters() {
        return writtenSinceCounters;
    }

    SortedMap<String, Value> database(int number) {
        return databases.get(number);
    }

    /// Lets time pass.
    void idle(long steps) throws IOException {
        for (long i = 0; i < steps; i++) {
            nowNs += STEP_NS;
            expire();
            if (stepsWithClients-- > 0) {
                for (double left = eventsPerStep; random.nextDouble() < left; left--) {
                    happen(events.get(random.nextInt(events.size())));
                }
            }
            deliver(random.nextInt(inFlight.size() + 1));
        }
    }

    /// Lets time pass before a request.
    void step() throws IOException {
        idle(1);
        if (subscriber == null) {
            throw new BackupException(BackupException.Kind.LOST, "the connection has failed", "");
        }
    }

    private void deliver(int count) throws IOException {
        for (int i = 0; i < count && subscriber != null; i++) {
            Optional<String> name = inFlight.remove();
            if (name.isPresent()) {
                subscriber.changed(name.orElseThrow());
            } else {
                subscriber.flushed();
            }
        }
    }

    private void expire() {
        for (SortedMap<String, Value> keys : databases) {
            for (Map.Entry<String, Value> key : new TreeMap<>(keys).entrySet()) {
                if (key.getValue().expiresNs <= nowNs) {
                    keys.remove(key.getKey());
                    expired++;
                    inFlight.add(Optional.of(key.getKey()));
                }
            }
        }
    }

    private String anyName() {
        return "k" + random.nextInt(names);
    }

    private void happen(Event event) {
        int number = random.nextInt(DATABASES);
        SortedMap<String, Value> keys = databases.get(number);
        String name = anyName();
        Value old = keys.get(name);
        switch (event) {
            case SET -> put(keys, name, new Value(++versions, 10, false, Long.MAX_VALUE));
            case SET_LARGE ->
                    put(keys, name, new Value(++versions, LARGE_BYTES, false, Long.MAX_VALUE));
            case SET_STREAM -> {
                long bytes = random.nextInt(4) == 0 ? LARGE_BYTES : 10;
                put(keys, name, new Value(++versions, bytes, true, Long.MAX_VALUE));
            }
            case SET_WITH_TTL ->
                    put(
                            keys,
                            name,
                            new Value(
                                    ++versions,
                                    10,
                                    false,
                                    nowNs + random.nextInt(1, 200) * STEP_NS));
            case DELETE -> put(keys, name, null);
            case MOVE, RENAME -> {
                if (old != null) {
                    put(keys, name, null);
                    put(
                            event == Event.MOVE ? databases.get(random.nextInt(DATABASES)) : keys,
                            event == Event.MOVE ? name : anyName(),
                            old);
                }
            }
            case CHANGE_SILENTLY -> {
                if (old != null && old.silent) {
                    keys.put(name, new Value(++versions, old.bytes, true, old.expiresNs));
                    count("xack");
                }
            }
            case FAILED_BITFIELD -> {
                keys.put(
                        name,
                        new Value(
                                ++versions,
                                10,
                                false,
                                old == null ? Long.MAX_VALUE : old.expiresNs));
                calls.merge(Counters.BITFIELD, 1L, Long::sum);
                writtenSinceCounters = true;
            }
            case FLUSH_DB, FLUSH_ALL -> {
                (event == Event.FLUSH_DB ? List.of(keys) : databases).forEach(Map::clear);
                inFlight.add(Optional.empty());
                count("flushdb");
            }
            case SWAP_DB -> {
                Collections.swap(databases, number, random.nextInt(DATABASES));
                count("swapdb");
            }
            case SAVE -> {
                changes = 0;
                saves++;
            }
            case RESET_STATISTICS -> {
                calls.clear();
                expired = 0;
            }
            case REPLICATE -> replica = snapshot(databases);
            case FAIL_OVER, FAIL_OVER_AND_BACK -> {
                Collections.copy(databases, snapshot(replica));
                replicationId++;
                writtenSinceCounters = true;
                inFlight.add(Optional.empty());
                subscriber = event == Event.FAIL_OVER ? null : subscriber;
            }
            case DROP_CONNECTION -> subscriber = null;
        }
    }

    /// Writes a key, or deletes it.
    void put(SortedMap<String, Value> keys, String name, @Nullable Value value) {
        if (value == null ? keys.remove(name) != null : !value.equals(keys.put(name, value))) {
            inFlight.add(Optional.of(name));
            count("set");
        }
    }

    private void count(String write) {
        calls.merge(write, 1L, Long::sum);
        changes++;
        writtenSinceCounters = true;
    }

    private static List<SortedMap<String, Value>> snapshot(List<SortedMap<String, Value>> all) {
        return all.stream().<SortedMap<String, Value>>map(TreeMap::new).toList();
    }

    @Override
    public void drain() throws IOException {
        step();
        deliver(inFlight.size());
        step();
    }

    @Override
    public Counters counters() throws IOException {
        step();
        Map<String, Counters.Calls> commands = new HashMap<>();
        calls.forEach((name, count) ->
                commands.put(
                        name,
                        new Counters.Calls(
                                count,
                                name.equals("info") ? Counters.Kind.READ : Counters.Kind.WRITE)));
        writtenSinceCounters = false;
        calls.merge("info", 1L, Long::sum);
        step();
        Map<String, String> info = new HashMap<>();
        info.put("rdb_changes_since_last_save", "" + changes);
        info.put("rdb_last_save_time", "" + saves);
        info.put("expired_keys", "" + expired);
        info.put("master_replid", "" + replicationId);
        for (int i = 0; i < DATABASES; i++) {
            if (!databases.get(i).isEmpty()) {
                info.put("db" + i, "keys=" + databases.get(i).size() + ",");
            }
        }
        calls.merge("info", 1L, Long::sum);
        return new Counters(new ServerInfo(info), commands);
    }

    @Override
    public String epoch() {
        throw new AssertionError("it is no cluster");
    }

    @Override
    public void scan(int database, RoundRules.Pages pages) throws IOException {
        String cursor = "";
        while (true) {
            step();
            List<String> page =
                    databases.get(database).tailMap(cursor).keySet().stream()
                            .limit(random.nextInt(1, 4))
                            .toList();
            if (!pages.accept(page) || page.isEmpty()) {
                return;
            }
            cursor = page.getLast() + "\0";
        }
    }
}
