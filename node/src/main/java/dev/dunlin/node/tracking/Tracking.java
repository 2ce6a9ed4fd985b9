// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.tracking;

import dev.dunlin.clusterbus.model.Bytes;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.observe.InfoText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// All clients that use CLIENT TRACKING.
///
/// ```
/// usual       which client has read which key; a key is forgotten as soon as its clients know that it has changed
/// broadcast   which clients want to know of all keys with some beginning; nothing is remembered about keys
/// ```
///
/// The table of keys is limited by `tracking-table-max-keys` and by its share of the Java heap. Beyond that the oldest key is forgotten, and its
/// clients are told that it has changed. When there is no room for the keys that one batch has changed, a client is told to drop all keys.
///
/// Thread: owned by the node's loop.
public final class Tracking {
    /// About what a key costs on the Java heap besides its name, and what each client costs that has read it.
    private static final int KEY_BYTES = 224;

    private static final int ITEM_BYTES = 24;

    /// Same, for a changed key of a broadcast.
    private static final int CHANGE_BYTES = 130;

    private final Executor afterBatch;

    /// For `readers`.
    private final HeapAccount heap;

    /// For the changed keys of all broadcasts.
    private final HeapAccount changesHeap;

    /// The oldest key first.
    private Map<Bytes, KeyReaders<Tracker.Reader>> readers = new LinkedHashMap<>();

    private final NavigableMap<Bytes, Broadcast> broadcasts = new TreeMap<>();

    /// Those with changes in this turn.
    private final Map<Bytes, Broadcast> changedBroadcasts = new TreeMap<>();

    private final Set<Tracker> trackers = new HashSet<>();
    private final Set<Tracker> waiting = new LinkedHashSet<>();
    private boolean scheduled;

    /// How many clients have read the keys, counted for each key.
    private long items;

    private long starts;
    private long keysMax = Long.MAX_VALUE;

    /// Clients with an interest in the same beginning, and the keys that have changed in this turn with the client that has changed them.
    private static final class Broadcast {
        final Set<Tracker> members = new LinkedHashSet<>();
        final Map<Bytes, Change> changed = new TreeMap<>();

        /// Whether `changed` is incomplete for lack of memory.
        boolean overflowed;
    }

    /// What has happened to the keys of one name in this turn.
    private static final class Change {
        /// The last client to change one; null when it does not use tracking, or no client has changed the key.
        @Nullable Tracker author;

        Set<Integer> databases = Set.of();

        /// {@return whether the database is new} Nearly always there is one, which needs no hash table.
        boolean add(int database) {
            if (databases.isEmpty()) {
                databases = Set.of(database);
                return true;
            }
            if (databases.contains(database)) {
                return false;
            }
            if (databases.size() == 1) {
                databases = new HashSet<>(databases);
            }
            return databases.add(database);
        }
    }

    /// @param afterBatch runs a task on the loop when the running batch of commands has ended
    public Tracking(Executor afterBatch, HeapAccount node) {
        this.afterBatch = afterBatch;
        this.heap = node.open();
        this.changesHeap = node.open();
    }

    /// Sets `tracking-table-max-keys`; 0 for no limit but that of the heap.
    public void keysMax(long keys) {
        keysMax = keys == 0 ? Long.MAX_VALUE : keys;
        shrink();
    }

    /// {@return whether no client uses tracking} Writes check this first, because then they need not copy the key.
    public boolean isEmpty() {
        return trackers.isEmpty();
    }

    public int clients() {
        return trackers.size();
    }

    public void writeInfo(InfoText text) {
        text.field("tracking_total_keys", readers.size())
                .field("tracking_total_items", items)
                .field("tracking_total_prefixes", broadcasts.size());
    }

    public void start(Tracker tracker) {
        trackers.add(tracker);
        tracker.start(++starts);
        for (Bytes prefix : tracker.options().prefixes()) {
            broadcasts.computeIfAbsent(prefix, _ -> new Broadcast()).members.add(tracker);
        }
    }

    /// Keys that the client has read are forgotten when they change next.
    public void stop(Tracker tracker) {
        trackers.remove(tracker);
        waiting.remove(tracker);
        tracker.stop();
        for (Bytes prefix : tracker.options().prefixes()) {
            Broadcast broadcast = broadcasts.get(prefix);
            if (broadcast != null) {
                broadcast.members.remove(tracker);
                if (broadcast.members.isEmpty()) {
                    broadcasts.remove(prefix);
                }
            }
        }
        if (trackers.isEmpty()) {
            forgetAll();
        }
    }

    private void forgetAll() {
        if (!readers.isEmpty()) {
            // A cleared map would keep its table.
            readers = new LinkedHashMap<>();
        }
        heap.release(heap.bytes());
        items = 0;
    }

    /// Called when a client has read a key.
    public void read(Tracker tracker, byte[] key) {
        var name = Bytes.wrap(key);
        KeyReaders<Tracker.Reader> known = readers.get(name);
        if (known == null) {
            known = new KeyReaders<>();
            readers.put(name, known);
            heap.charge(KEY_BYTES + key.length);
        }
        int before = known.all().size();
        known.add(tracker.reader());
        int added = known.all().size() - before;
        items += added;
        heap.charge((long) ITEM_BYTES * added);
        shrink();
    }

    /// Invalidates the oldest keys until the table is within its limits.
    private void shrink() {
        while (!readers.isEmpty() && (readers.size() > keysMax || heap.shouldShrink())) {
            Bytes oldest = readers.keySet().iterator().next();
            tellReaders(oldest, null);
        }
    }

    /// Called when a command has changed a key.
    ///
    /// @param author the client that has changed it, if it uses tracking
    /// @param inScript whether a script of that client has changed it, which in Redis counts as another client for broadcasts
    public void changed(int database, byte[] key, @Nullable Tracker author, boolean inScript) {
        Bytes name = Bytes.wrap(key);
        tellReaders(name, author);
        // Each prefix of the key sorts at or before it, so the search goes backwards through ever
        // shorter beginnings.
        Map.Entry<Bytes, Broadcast> entry = broadcasts.floorEntry(name);
        while (entry != null) {
            Bytes prefix = entry.getKey();
            int common = Arrays.mismatch(key, prefix.array());
            if (common < 0 || common == prefix.length()) {
                note(prefix, entry.getValue(), database, name, inScript ? null : author);
                entry = broadcasts.lowerEntry(prefix);
            } else {
                entry = broadcasts.floorEntry(Bytes.wrap(Arrays.copyOf(key, common)));
            }
        }
    }

    private void note(
            Bytes prefix, Broadcast broadcast, int database, Bytes key, @Nullable Tracker author) {
        broadcast.overflowed |= changesHeap.shouldShrink();
        if (!broadcast.overflowed) {
            Change change = broadcast.changed.computeIfAbsent(key, _ -> new Change());
            change.author = author;
            if (change.add(database)) {
                changesHeap.charge(CHANGE_BYTES + key.length());
            }
        }
        changedBroadcasts.put(prefix, broadcast);
        schedule();
    }

    /// Tells a client to drop all keys, because one that it has read cannot be remembered.
    public void invalidateAll(Tracker tracker) {
        add(tracker, List.of());
    }

    /// Called when a key has changed without a command, or is gone.
    public void changed(int database, byte[] key) {
        changed(database, key, null, false);
    }

    private void tellReaders(Bytes key, @Nullable Tracker author) {
        KeyReaders<Tracker.Reader> removed = readers.remove(key);
        if (removed != null) {
            List<Tracker.Reader> known = removed.all();
            heap.release(KEY_BYTES + key.length() + (long) ITEM_BYTES * known.size());
            items -= known.size();
            for (Tracker.Reader reader : known) {
                Tracker tracker = reader.tracker();
                if (tracker != null && !(tracker == author && tracker.options().noLoop())) {
                    add(tracker, List.of(key));
                }
            }
        }
    }

    /// Called when all keys are gone.
    public void flushed() {
        forgetAll();
        trackers.forEach(tracker -> add(tracker, List.of()));
    }

    /// Called when the node does not serve some keys any more.
    public void left(Predicate<byte[]> gone) {
        for (Bytes key : List.copyOf(readers.keySet())) {
            if (gone.test(key.array())) {
                tellReaders(key, null);
            }
        }
    }

    private void add(Tracker tracker, List<Bytes> keys) {
        if (tracker.add(keys)) {
            waiting.add(tracker);
        }
        schedule();
    }

    private void schedule() {
        if (!scheduled) {
            scheduled = true;
            afterBatch.execute(this::send);
        }
    }

    private void send() {
        scheduled = false;
        // From here on the keys are charged to each client in turn.
        changesHeap.release(changesHeap.bytes());
        for (Broadcast broadcast : changedBroadcasts.values()) {
            List.copyOf(broadcast.members).forEach(member -> addChanges(member, broadcast));
            broadcast.changed.clear();
            broadcast.overflowed = false;
        }
        changedBroadcasts.clear();
        List<Tracker> all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(Tracker::sendWaiting);
    }

    private void addChanges(Tracker member, Broadcast broadcast) {
        List<Bytes> keys = new ArrayList<>();
        if (!broadcast.overflowed) {
            broadcast.changed.forEach((key, change) -> {
                if (!(member.options().noLoop() && change.author == member)
                        && member.mayRead(change.databases, key)) {
                    keys.add(key);
                }
            });
        }
        if (broadcast.overflowed || !keys.isEmpty()) {
            var _ = member.add(keys);
            // At once, so that the lists of many members do not exist at the same time.
            member.sendWaiting();
        }
    }
}
