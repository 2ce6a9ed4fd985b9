// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.check;

import dev.dunlin.backup.load.model.KeyCount;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.server.Link;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts, for a check, how many keys of an input the target has already. It asks for many keys at once.
///
/// Thread: that of its input.
public final class ExistingKeys {
    private static final int KEYS_AT_ONCE = 2048;
    private static final int BYTES_AT_ONCE = 1 << 20;

    private record Place(int shard, int database) {}

    private final Target target;
    private final KeyCount.Counter found = new KeyCount.Counter();
    private final KeyCount.Counter missing = new KeyCount.Counter();
    private final Map<Place, List<byte[]>> waiting = new HashMap<>();
    private int waitingKeys;
    private long waitingBytes;
    private boolean refused;

    ExistingKeys(Target target) {
        this.target = target;
    }

    void add(int database, int slot, byte[] key) throws IOException {
        waiting.computeIfAbsent(new Place(target.owner(slot), database), _ -> new ArrayList<>())
                .add(key);

        waitingBytes += key.length;
        if (++waitingKeys >= KEYS_AT_ONCE || waitingBytes >= BYTES_AT_ONCE) {
            finish();
        }
    }

    /// Asks for the keys that are still waiting.
    void finish() throws IOException {
        for (var batch : waiting.entrySet()) {
            int database = batch.getKey().database();
            target.servers()
                    .ask(
                            target.shards().get(batch.getKey().shard()).address(),
                            link -> count(link, database, batch.getValue()));
        }
        waiting.clear();
        waitingKeys = 0;
        waitingBytes = 0;
    }

    private Link count(Link link, int database, List<byte[]> keys) throws IOException {
        refused |= link.attempt("SELECT", database) instanceof Link.Refusal && database != 0;
        for (byte[] key : keys) {
            link.send(ValueCommands.words("EXISTS", key));
        }
        link.flush();
        for (byte[] key : keys) {
            Object reply = link.reply();
            refused |= reply instanceof Link.Refusal;
            (reply.equals("1") ? found : missing).add(database, key);
        }
        return link;
    }

    public KeyCount found() {
        return refused ? KeyCount.UNKNOWN : found.total();
    }

    KeyCount missing() {
        return refused ? KeyCount.UNKNOWN : missing.total();
    }

    /// {@return the share of the keys that the target lacks, as of the last [#finish]}
    double missingShare() {
        long existing = found().count();
        return existing == 0 ? 1 : (double) missing().count() / (existing + missing().count());
    }
}
