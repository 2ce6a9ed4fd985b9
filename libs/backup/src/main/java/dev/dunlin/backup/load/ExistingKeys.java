// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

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
final class ExistingKeys {
    private static final int KEYS_AT_ONCE = 2048;
    private static final int BYTES_AT_ONCE = 1 << 20;

    private record Place(int shard, int database) {}

    private final Target target;
    private final Map<Place, List<byte[]>> waiting = new HashMap<>();
    private int waitingKeys;
    private long waitingBytes;
    private long asked;
    private long found;

    ExistingKeys(Target target) {
        this.target = target;
    }

    void add(int database, int slot, byte[] key) throws IOException {
        waiting.computeIfAbsent(new Place(target.owner(slot), database), _ -> new ArrayList<>())
                .add(key);
        asked++;
        waitingBytes += key.length;
        if (++waitingKeys >= KEYS_AT_ONCE || waitingBytes >= BYTES_AT_ONCE) {
            count();
        }
    }

    /// {@return how many of the keys exist}
    long count() throws IOException {
        for (var batch : waiting.entrySet()) {
            int database = batch.getKey().database();
            target.requireDatabase(database);
            found +=
                    target.servers()
                            .ask(
                                    target.shards().get(batch.getKey().shard()).address(),
                                    link -> count(link, database, batch.getValue()));
        }
        waiting.clear();
        waitingKeys = 0;
        waitingBytes = 0;
        return found;
    }

    private static long count(Link link, int database, List<byte[]> keys) throws IOException {
        link.call("SELECT", database);
        for (byte[] key : keys) {
            link.send(ValueCommands.words("EXISTS", key));
        }
        link.flush();
        long existing = 0;
        for (int i = 0; i < keys.size(); i++) {
            Object reply = link.reply();
            if (reply instanceof Link.Refusal refusal) {
                throw link.error("EXISTS", refusal);
            }
            existing += reply.equals("1") ? 1 : 0;
        }
        return existing;
    }

    /// {@return the share of the keys that the target lacks, as of the last [#count]}
    double missingShare() {
        return asked == 0 ? 1 : 1 - (double) found / asked;
    }
}
