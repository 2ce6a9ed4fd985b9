// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.EntryDump;
import dev.dunlin.node.command.MigrateRequest;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.persistence.snapshot.SlicedDump;
import dev.dunlin.node.replication.DataFormat;
import dev.dunlin.node.resp.RespError;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The keys of one MIGRATE: which are to be sent next, and what the target has said about the others.
///
/// The kind of server at the target is unknown. So a hash whose fields expire is offered as Redis
/// writes it, then as Valkey does. The form that all servers read loses the field TTLs, so it is
/// the last resort only with `rdb-format common`.
///
/// Thread: owned by the node's loop.
final class OutgoingKeys {
    private static final int KEY_BYTES_SHOWN = 128;

    private record Attempt(KeyName key, DataFormat format) {}

    private final CommandContext context;
    private final MigrateRequest request;
    private final KeyBatch.Mode mode;
    private final Queue<Attempt> unsent = new ArrayDeque<>();
    private final Queue<Attempt> unanswered = new ArrayDeque<>();
    private final List<byte[]> arrived = new ArrayList<>();
    private boolean greeted;

    /// How many replies to AUTH and SELECT are still to come, and whether one was an error.
    private int greetings;

    private boolean unwelcome;
    private @Nullable RespError error;

    /// The first of `unsent`, if that is long.
    private @Nullable LongKey longKey;

    OutgoingKeys(CommandContext context, MigrateRequest request) {
        this.context = context;
        this.request = request;
        this.mode = request.replace() ? KeyBatch.Mode.REPLACE : KeyBatch.Mode.CREATE;
        DataFormat first =
                EntryDump.configuredFormat(context) == DataFormat.REDIS_8_8
                        ? DataFormat.REDIS_8_8
                        : DataFormat.REDIS;
        for (byte[] key : request.keys()) {
            unsent.add(new Attempt(new KeyName(request.database(), key), first));
        }
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    boolean isAnswered() {
        return unsent.isEmpty() && unanswered.isEmpty() && greetings == 0;
    }

    /// {@return the keys that the target has confirmed}
    List<byte[]> arrived() {
        return arrived;
    }

    /// {@return the first thing that went wrong, or null}
    @Nullable RespError error() {
        return error;
    }

    void fill(KeyBatch batch) {
        if (!greeted) {
            greet(batch);
        }
        do {
            if (longKey != null) {
                advance(longKey, batch);
            } else {
                add(unsent.element(), batch);
            }
        } while (longKey == null && hasUnsent() && !batch.isFull());
    }

    private void greet(KeyBatch batch) {
        MigrateRequest.Session session = request.session();
        if (!session.identity().isEmpty()) {
            batch.command(session.identity().stream().map(ByteBuffer::array).toList());
        }
        if (session.database() != 0) {
            batch.select(session.database());
        }
        greetings = batch.replies();
        greeted = true;
    }

    private void add(Attempt attempt, KeyBatch batch) {
        int ref = batch.find(attempt.key);
        if (ref == CommandContext.MISSING) {
            unsent.remove();
            return;
        }
        DataFormat format = EntryDump.formatFor(context, ref, attempt.format);
        if (SlicedDump.isLong(context.keyspace(), ref)) {
            longKey = new LongKey(context, attempt.key, mode, format);
        } else {
            batch.restore(ref, mode, format);
            unanswered.add(new Attempt(unsent.remove().key, format));
        }
    }

    private void advance(LongKey key, KeyBatch batch) {
        switch (key.advance(batch)) {
            case MORE -> {
                return;
            }
            case SENT -> unanswered.add(new Attempt(key.name(), key.format()));
            case TOO_LONG -> fail(LongKey.TOO_LONG_TEXT);
            case GONE -> {}
        }
        unsent.remove();
        close();
    }

    void replied(String line) {
        boolean refused = line.startsWith("-");
        Attempt attempt = greetings > 0 ? null : unanswered.poll();
        if (greetings > 0) {
            greetings--;
            unwelcome |= refused;
        }
        if (attempt != null
                && attempt.format != DataFormat.COMMON
                && (line.startsWith("-ERR DUMP payload version")
                        || line.startsWith("-ERR Bad data format"))) {
            offerNextFormat(attempt);
        } else if (refused) {
            fail("Target instance replied with error: " + line.substring(1));
        } else if (attempt != null && !unwelcome) {
            arrived.add(attempt.key.name());
        }
    }

    private void offerNextFormat(Attempt refused) {
        if (refused.format == DataFormat.REDIS || refused.format == DataFormat.REDIS_8_8) {
            unsent.add(new Attempt(refused.key, DataFormat.VALKEY));
        } else if (EntryDump.configuredFormat(context) == DataFormat.COMMON) {
            unsent.add(new Attempt(refused.key, DataFormat.COMMON));
        } else {
            fail(
                    "The target cannot store the field TTLs of key '"
                            + RespError.quoted(refused.key.name(), KEY_BYTES_SHOWN)
                            + "'; use Redis 7.4 or Valkey 9 as the target, or set rdb-format common here to drop them");
        }
    }

    private void fail(String text) {
        if (error == null) {
            error = RespError.of("ERR " + text);
        }
    }

    /// Frees the payload of a long value.
    void close() {
        if (longKey != null) {
            longKey.close();
            longKey = null;
        }
    }
}
