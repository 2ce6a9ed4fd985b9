// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.resp.RequestParser;
import dev.dunlin.node.resp.Requests;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.KeysAhead;
import dev.dunlin.store.keyspace.Keyspace;

/// Prefetches the keys of the next commands in a primary's stream, as a batch of clients' commands does; see [KeysAhead].
///
/// Thread: owned by the node's loop.
final class StreamAhead {
    /// Hashing a longer key twice would cost more than prefetching it saves.
    private static final int KEY_BYTES_MAX = 256;

    /// Fewer bytes hold too few commands to gain from parsing them twice.
    private static final int STREAM_BYTES_MIN = 256;

    private final Keyspace keyspace;
    private final Args args;
    private final KeysAhead keys;
    private final RequestParser parser = new RequestParser();
    private final Requests requests = new Requests();

    StreamAhead(Keyspace keyspace, Args args) {
        this.keyspace = keyspace;
        this.args = args;
        this.keys = new KeysAhead(keyspace, Requests.BATCH_MAX);
    }

    /// Nearly every write has its key as first argument. A wrong guess only wastes a load.
    ///
    /// @return how many of the bytes were looked at
    int load(int db, long address, int bytes) {
        if (bytes < STREAM_BYTES_MIN) {
            return bytes;
        }
        parser.forget();
        long end = parser.parse(requests, address, address + bytes, bytes, true);
        Database database = keyspace.database(db);
        for (int i = 0; i < requests.count(); i++) {
            if (requests.argumentCount(i) > 1) {
                int key = requests.firstArgument(i) + 1;
                long at = requests.address(key);
                int keyBytes = Math.min(requests.bytes(key), KEY_BYTES_MAX);
                keys.add(
                        database,
                        args.slotOf(at, keyBytes),
                        keyspace.hash(at, keyBytes),
                        KeysAhead.NO_REQUEST);
            }
        }
        requests.clear();
        keys.load((_, _) -> 0);
        return end == address ? bytes : (int) (end - address);
    }
}
