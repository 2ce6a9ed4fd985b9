// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.text.Phrase;
import dev.dunlin.formats.replication.RequestLimit;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.command.services.MigrateRequest;
import dev.dunlin.node.command.services.SliceStep;
import dev.dunlin.node.command.support.EntryDump;
import dev.dunlin.node.persistence.snapshot.SlicedDump;
import dev.dunlin.node.replication.sync.DataFormat;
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

    /// The same, if it goes in slices.
    private @Nullable SlicedKey slicedKey;

    private boolean slicesComplete;

    /// The step whose answer comes after those of `unanswered`. Nothing is sent until then.
    private @Nullable SliceStep awaited;

    /// Null until the target has answered the probe, which precedes the first very long value.
    private @Nullable TargetLimit limit;

    /// A very long value that has been sent in one RESTORE, completely or in part.
    private @Nullable KeyName sentWhole;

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
        return !unsent.isEmpty() && awaited == null;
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

    /// {@return the end of a message that names a key which may exceed the target's limit of a request, or an empty text}
    String suspectKey() {
        return sentWhole == null ? "" : TargetLimit.naming(sentWhole);
    }

    void fill(KeyBatch batch) {
        if (!greeted) {
            greet(batch);
        }
        do {
            if (longKey != null) {
                advance(longKey, batch);
            } else if (slicedKey != null) {
                advance(slicedKey, batch);
            } else {
                add(unsent.element(), batch);
            }
        } while (longKey == null && slicedKey == null && hasUnsent() && !batch.isFull());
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
            if (!SlicedDump.isVeryLong(context.keyspace(), ref)
                    || !beginSlices(attempt.key, ref, batch)) {
                longKey = new LongKey(context, attempt.key, mode, format, limit());
            }
        } else {
            batch.restore(ref, mode, format);
            unanswered.add(new Attempt(unsent.remove().key, format));
        }
    }

    private TargetLimit limit() {
        return limit == null ? TargetLimit.UNKNOWN : limit;
    }

    /// {@return false if the value must go in one RESTORE}
    private boolean beginSlices(KeyName key, int ref, KeyBatch batch) {
        if (limit == null) {
            awaited = SliceStep.PROBE;
            batch.probe(key);
            return true;
        }
        slicedKey = SlicedKey.of(context, key, ref, SliceStep.ADD, limit, new ChangeBudget());
        if (slicedKey == null) {
            sentWhole = key;
            return false;
        }
        slicesComplete = false;
        awaited = SliceStep.BEGIN;
        batch.sliceStep(awaited, key, 0, mode);
        return true;
    }

    private void advance(SlicedKey key, KeyBatch batch) {
        int ref = batch.findStored(key.name());
        if (slicesComplete && ref != CommandContext.MISSING) {
            awaited = SliceStep.END;
            batch.sliceStep(awaited, key.name(), batch.expiry(ref, mode), mode);
            return;
        }
        SlicedKey.Progress progress = key.advance(batch, false);
        slicesComplete = progress == SlicedKey.Progress.CAUGHT_UP;
        switch (progress) {
            case MORE, CAUGHT_UP -> awaited = SliceStep.ADD;
            case OUTDATED -> {
                if (ref != CommandContext.MISSING) {
                    fail(
                            "The value has changed while it was sent"
                                    + Phrase.TRY_AGAIN
                                    + TargetLimit.naming(key.name()));
                }
                awaited = SliceStep.ABORT;
                batch.sliceStep(awaited, key.name(), 0, mode);
            }
            case TOO_LONG -> {
                fail(limit().refusal(key.name()));
                unsent.remove();
                close();
            }
            case PIECE -> {}
        }
    }

    private void stepAnswered(SliceStep step, String line) {
        awaited = null;
        if (step == SliceStep.PROBE && !unwelcome) {
            limit = new TargetLimit(new RequestLimit(TargetLink.number(line)));
        } else if (line.startsWith("-") || unwelcome) {
            KeyName key = unsent.remove().key;
            // Tools compare the text of BUSYKEY.
            fail(
                    "Target instance replied with error: "
                            + line.substring(1)
                            + (line.startsWith("-BUSYKEY") ? "" : TargetLimit.naming(key)));
            close();
        } else if (step == SliceStep.END) {
            arrived.add(unsent.remove().key.name());
            close();
        } else if (step == SliceStep.ABORT) {
            unsent.remove();
            close();
        }
    }

    private void advance(LongKey key, KeyBatch batch) {
        switch (key.advance(batch)) {
            case MORE -> {
                return;
            }
            case SENT -> unanswered.add(new Attempt(key.name(), key.format()));
            case TOO_LONG -> fail(limit().refusal(key.name()));
            case GONE -> {}
        }
        unsent.remove();
        close();
    }

    void replied(String line) {
        if (awaited != null && greetings == 0 && unanswered.isEmpty()) {
            stepAnswered(awaited, line);
            return;
        }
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
            sentWhole = attempt.key.equals(sentWhole) ? null : sentWhole;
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

    /// Frees what a long value holds.
    void close() {
        if (slicedKey != null) {
            slicedKey.close();
            slicedKey = null;
        }
        if (longKey != null) {
            longKey.close();
            longKey = null;
        }
    }
}
