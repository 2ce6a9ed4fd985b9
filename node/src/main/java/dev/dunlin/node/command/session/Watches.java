// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.session;

import dev.dunlin.node.command.args.KeyName;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Which clients watch which keys (WATCH), so that a change can make their EXEC fail.
///
/// A key that has expired but was not deleted yet counts as missing. So for a client that began to watch it in that state, its
/// deletion is not a change, but writing it again is.
///
/// Thread: owned by the node's loop.
public final class Watches {
    /// About what a watch takes of the Java heap besides the name of its key.
    public static final int WATCH_BYTES = 340;

    /// One client's interest in one key.
    public static final class Watch {
        private final Client client;
        private final KeyName key;

        /// Whether the key had expired, but still existed, when the client sent WATCH.
        private boolean expired;

        private Watch(Client client, KeyName key, boolean expired) {
            this.client = client;
            this.key = key;
            this.expired = expired;
        }

        public int database() {
            return key.database();
        }

        public byte[] name() {
            return key.name();
        }

        public boolean wasExpired() {
            return expired;
        }
    }

    private final Map<KeyName, Map<Client, Watch>> byKey = new LinkedHashMap<>();
    private final Map<Client, Map<KeyName, Watch>> byClient = new LinkedHashMap<>();

    /// {@return whether no client watches any key} Writes check this first, because then they need not copy the key.
    public boolean isEmpty() {
        return byKey.isEmpty();
    }

    /// {@return how many keys are watched}
    public int keys() {
        return byKey.size();
    }

    /// {@return how many clients watch keys}
    public int clients() {
        return byClient.size();
    }

    /// @param expired whether the key exists but has expired
    public void watch(Client client, int database, byte[] name, boolean expired) {
        var key = new KeyName(database, name);
        Map<KeyName, Watch> mine = byClient.computeIfAbsent(client, _ -> new LinkedHashMap<>());
        if (!mine.containsKey(key)) {
            var watch = new Watch(client, key, expired);
            mine.put(key, watch);
            client.heap().charge(WATCH_BYTES + name.length);
            byKey.computeIfAbsent(key, _ -> new LinkedHashMap<>()).put(client, watch);
        }
    }

    /// Ends all watches of a client.
    public void unwatch(Client client) {
        client.transaction().watchesEnded();
        remove(client);
    }

    private void remove(Client client) {
        Map<KeyName, Watch> mine = byClient.remove(client);
        if (mine == null) {
            return;
        }
        for (KeyName key : mine.keySet()) {
            client.heap().release(WATCH_BYTES + key.name().length);
            Map<Client, Watch> others = byKey.get(key);
            if (others != null) {
                others.remove(client);
                if (others.isEmpty()) {
                    byKey.remove(key);
                }
            }
        }
    }

    /// Called when a key has changed: EXEC will fail for the clients that watch it.
    ///
    /// @param exists whether the key exists after the change
    public void changed(int database, byte[] name, boolean exists) {
        Map<Client, Watch> watches = byKey.get(new KeyName(database, name));
        if (watches == null) {
            return;
        }
        for (Watch watch : List.copyOf(watches.values())) {
            if (watch.expired && !exists) {
                // The key counted as missing before it was deleted, so this is not a change.
                watch.expired = false;
            } else {
                breakTransaction(watch);
            }
        }
    }

    /// What happens to a key when its database is flushed or swapped.
    ///
    /// @param before whether it existed before
    /// @param after whether it exists afterwards
    /// @param expiredAfter whether it exists afterwards, but has expired
    public record Fate(boolean before, boolean after, boolean expiredAfter) {}

    /// Tells what happens to a key.
    @FunctionalInterface
    public interface Fates {
        Fate of(byte[] name);
    }

    /// Called before a database is flushed or swapped. Keys that exist before or afterwards count as changed.
    public void databaseChanged(int database, Fates fates) {
        for (Map.Entry<KeyName, Map<Client, Watch>> entry : List.copyOf(byKey.entrySet())) {
            if (entry.getKey().database() == database) {
                Fate fate = fates.of(entry.getKey().name());
                List.copyOf(entry.getValue().values()).forEach(watch -> changed(watch, fate));
            }
        }
    }

    private void changed(Watch watch, Fate fate) {
        if (!fate.before && !fate.after) {
            return;
        }
        if (watch.expired && !fate.after) {
            watch.expired = false;
        } else if (fate.expiredAfter && (watch.expired || !fate.before)) {
            // The key was missing before, and an expired key counts as missing.
            watch.expired = true;
        } else {
            breakTransaction(watch);
        }
    }

    private void breakTransaction(Watch watch) {
        watch.client.transaction().markWatchedKeyChanged();
        // EXEC will fail in any case, so the client's other keys need not be watched any more.
        remove(watch.client);
    }

    /// {@return what this client watches}
    public Collection<Watch> of(Client client) {
        Map<KeyName, Watch> mine = byClient.get(client);
        return mine == null ? List.of() : mine.values();
    }
}
