// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.memory.Blob;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Turns collections and streams into the commands that create them: `RPUSH`, `SADD`, `ZADD`, `HMSET`, `XADD`... with up to 64 items each.
///
/// Thread: one reader. Memory: one command, and the pending deliveries of one group of a stream.
public final class ValueCommands {
    private static final int ITEMS = 64;

    /// A command of this size gets no further items.
    private static final int COMMAND_BYTES = Blob.LONG_BYTES;

    /// Receives the commands. Long words are valid only during the call.
    @FunctionalInterface
    public interface Sink {
        void accept(List<Blob> command) throws IOException;
    }

    /// Gives the parts of a stream.
    @FunctionalInterface
    public interface Parts {
        /// {@return null after the last one}
        @Nullable StreamPart next() throws IOException;
    }

    private final Sink sink;

    // Used for the stream that is being written.
    private final Deliveries deliveries = new Deliveries();
    private @Nullable String firstEntry;
    private @Nullable StreamPlaceholders placeholders;
    private long placeholderCount;

    /// What the target counts as added, including the placeholders.

    private StreamPart.@Nullable Facts streamFacts;

    private boolean inexact;
    private boolean streamHasPending;

    public ValueCommands(Sink sink) {
        this.sink = sink;
    }

    /// Any collection but a vector set, which has no such commands.
    public void collection(byte[] key, RdbValue.Collection from) throws IOException {
        boolean more = true;
        while (more) {
            var items = new ElementRun(0);
            for (int i = 0; more && i < ITEMS && items.contentBytes() < COMMAND_BYTES; i++) {
                more = from.addNext(items);
            }
            if (items.count() > 0) {
                piece(key, from, items.toList());
            }
        }
        if (from instanceof ArrayElements array && array.nextInsertion() != 0) {
            command("ARSEEK", key, Long.toUnsignedString(array.nextInsertion()));
        }
    }

    private void piece(byte[] key, RdbValue.Collection from, List<Blob> items) throws IOException {
        switch (from) {
            case RdbValue.HashPairs _ -> command("HMSET", key, items);
            case RdbValue.TimedHashPairs _ -> timedPairs(key, items);
            case RdbValue.SetMembers _ -> command("SADD", key, items);
            case RdbValue.ListElements _ -> command("RPUSH", key, items);
            case RdbValue.ScoredMembers _ -> {
                List<Object> words = new ArrayList<>();
                for (int i = 0; i < items.size(); i += 2) {
                    words.add(score(items.get(i + 1).view().getDouble()));
                    words.add(items.get(i));
                }
                command("ZADD", key, words);
            }
            case ArrayElements _ -> {
                List<Object> words = new ArrayList<>();
                for (int i = 0; i < items.size(); i += 2) {
                    words.add(Long.toUnsignedString(items.get(i).view().getLong()));
                    words.add(items.get(i + 1));
                }
                command("ARMSET", key, words);
            }
            case VectorElements _ -> throw new IOException("a vector set has no commands");
        }
    }

    private void timedPairs(byte[] key, List<Blob> items) throws IOException {
        List<Blob> pairs = new ArrayList<>();
        for (int i = 0; i < items.size(); i += 3) {
            pairs.add(items.get(i));
            pairs.add(items.get(i + 1));
        }
        command("HMSET", key, pairs);
        for (int i = 0; i < items.size(); i += 3) {
            long timeMs = items.get(i + 2).view().getLong();
            if (timeMs != 0) {
                command("HPEXPIREAT", key, timeMs, "FIELDS", 1, items.get(i));
            }
        }
    }

    /// Sends RESTORE, and releases the payload.
    public void restore(byte[] key, ByteBuf payload) throws IOException {
        try {
            command("RESTORE", key, 0, Blob.of(payload));
        } finally {
            payload.release();
        }
    }

    /// {@return a score as an argument of ZADD}
    public static String score(double score) {
        return Double.isInfinite(score) ? (score > 0 ? "inf" : "-inf") : Double.toString(score);
    }

    /// @param taken parts that the caller has already read from `parts`
    /// @return whether it may have pending entries or idempotent ids of entries that were deleted or trimmed, which only placeholders create
    public boolean stream(byte[] key, List<StreamPart> taken, RdbValue.StreamParts parts)
            throws IOException {
        Iterator<StreamPart> first = taken.iterator();
        return stream(key, () -> first.hasNext() ? first.next() : parts.next(), null);
    }

    /// @param ofParts has got the same parts before; null to add no placeholders
    /// @return whether it may have pending entries or idempotent ids that were not created
    public boolean stream(byte[] key, Parts parts, @Nullable StreamPlaceholders ofParts)
            throws IOException {
        firstEntry = null;
        placeholders = ofParts;
        placeholderCount = 0;
        inexact = false;
        streamHasPending = false;
        try {
            for (StreamPart part = parts.next(); part != null; part = parts.next()) {
                part(key, part);
            }
            if (ofParts != null && placeholderCount > 0) {
                removePlaceholders(key, ofParts);
            }
        } finally {
            deliveries.clear();
            placeholders = null;
        }
        return inexact;
    }

    /// @param exists whether an entry has this id
    private void addPlaceholdersUpTo(byte[] key, long ms, long seq, boolean exists)
            throws IOException {
        StreamPlaceholders all = placeholders;
        if (all == null) {
            return;
        }
        all.takeUpTo(
                ms,
                seq,
                exists,
                (missingMs, missingSeq) -> {
                    placeholderCount++;
                    command("XADD", key, id(missingMs, missingSeq), "", "");
                    if (firstEntry != null) {
                        all.addBetweenEntries(missingMs, missingSeq);
                    }
                });
    }

    /// XTRIM removes those before the first entry, because XDEL would raise the highest deleted id.
    private void removePlaceholders(byte[] key, StreamPlaceholders all) throws IOException {
        all.forEachBetweenEntries((ms, seq) -> command("XDEL", key, id(ms, seq)));
        command(
                "XTRIM",
                key,
                firstEntry == null ? List.of("MAXLEN", 0) : List.of("MINID", firstEntry));
        StreamPart.Facts facts = Objects.requireNonNull(streamFacts);
        setIds(key, facts, facts.complete() ? facts.entriesAdded() : facts.length());
    }

    /// {@return whether the last stream had pending entries}
    public boolean streamHadPending() {
        return streamHasPending;
    }

    private void part(byte[] key, StreamPart part) throws IOException {
        switch (part) {
            case StreamPart.Node node ->
                    StreamEntries.each(
                            node,
                            (ms, seq, words) -> {
                                addPlaceholdersUpTo(key, ms, seq, true);
                                String id = id(ms, seq);
                                firstEntry = Objects.requireNonNullElse(firstEntry, id);
                                command("XADD", key, id, words);
                            });
            case StreamPart.Facts facts -> facts(key, facts);
            case StreamPart.Group group -> group(key, group);
            case StreamPart.Pending pending -> {
                long[] ids = pending.ids();
                inexact |=
                        mayBeMissing(ids[0], ids[1])
                                || mayBeMissing(ids[ids.length - 2], ids[ids.length - 1]);
                streamHasPending = true;
                deliveries.add(pending);
            }
            case StreamPart.Consumer consumer ->
                    command("XGROUP", "CREATECONSUMER", key, consumer.group(), consumer.name());
            case StreamPart.Owned owned -> owned(key, owned);
            case StreamPart.Released released -> released(key, released);
            case StreamPart.IdempotencyLimits limits -> {
                if (!limits.equals(StreamPart.IdempotencyLimits.DEFAULT)) {
                    command(
                            "XCFGSET",
                            key,
                            "IDMP-DURATION",
                            limits.durationSeconds(),
                            "IDMP-MAXSIZE",
                            limits.idsMax());
                }
            }
            case StreamPart.IdempotentId(byte[] producer, byte[] id, long ms, long seq) -> {
                // XIDMPRECORD fails for an entry that is gone.
                if (mayBeMissing(ms, seq)) {
                    inexact = true;
                } else {
                    command("XIDMPRECORD", key, producer, id, id(ms, seq));
                }
            }
            case StreamPart.IdempotencyCounts _ -> {}
        }
    }

    private void facts(byte[] key, StreamPart.Facts facts) throws IOException {
        streamFacts = facts;
        addPlaceholdersUpTo(key, facts.lastMs(), facts.lastSeq(), false);
        if (firstEntry == null && placeholderCount == 0) {
            // To create a stream without entries, add one that is trimmed at once.
            command("XADD", key, "MAXLEN", 0, "0-1", "x", "y");
        }
        // XSETID refuses a count below the length.
        long entriesAdded =
                placeholderCount == 0
                        ? facts.entriesAdded()
                        : Math.max(facts.entriesAdded(), facts.length() + placeholderCount);
        if (facts.complete()) {
            setIds(key, facts, entriesAdded);
        } else {
            command("XSETID", key, id(facts.lastMs(), facts.lastSeq()));
        }
    }

    private void setIds(byte[] key, StreamPart.Facts facts, long added) throws IOException {
        String last = id(facts.lastMs(), facts.lastSeq());
        // XSETID of Redis 7.0 can set the last id below the highest deleted one.
        boolean above =
                compare(
                                facts.maxDeletedMs(),
                                facts.maxDeletedSeq(),
                                facts.lastMs(),
                                facts.lastSeq())
                        > 0;
        command(
                "XSETID",
                key,
                last,
                "ENTRIESADDED",
                added,
                "MAXDELETEDID",
                above ? last : id(facts.maxDeletedMs(), facts.maxDeletedSeq()));
    }

    private void group(byte[] key, StreamPart.Group group) throws IOException {
        deliveries.clear();
        String id = id(group.lastMs(), group.lastSeq());
        if (!group.complete()) {
            command("XGROUP", "CREATE", key, group.name(), id);
            return;
        }
        command("XGROUP", "CREATE", key, group.name(), id, "ENTRIESREAD", group.entriesRead());
    }

    /// {@return whether the target may have no entry with this id}
    private boolean mayBeMissing(long ms, long seq) {
        StreamPart.Facts facts = Objects.requireNonNull(streamFacts);
        if (placeholders != null) {
            // XSETID can lower the last id below that of a deleted entry.
            return (ms == 0 && seq == 0) || compare(ms, seq, facts.lastMs(), facts.lastSeq()) > 0;
        }
        return !facts.complete()
                || facts.length() == 0
                || compare(ms, seq, facts.firstMs(), facts.firstSeq()) < 0
                || compare(ms, seq, facts.maxDeletedMs(), facts.maxDeletedSeq()) <= 0;
    }

    static int compare(long ms, long seq, long otherMs, long otherSeq) {
        return ms == otherMs
                ? Long.compareUnsigned(seq, otherSeq)
                : Long.compareUnsigned(ms, otherMs);
    }

    private void owned(byte[] key, StreamPart.Owned owned) throws IOException {
        for (int i = 0; i < owned.ids().length; i += 2) {
            String id = id(owned.ids()[i], owned.ids()[i + 1]);
            int row = deliveries.find(owned.ids()[i], owned.ids()[i + 1]);
            command(
                    "XCLAIM",
                    key,
                    owned.group(),
                    owned.consumer(),
                    0,
                    id,
                    "TIME",
                    deliveries.deliveredMs(row),
                    "RETRYCOUNT",
                    deliveries.count(row),
                    "JUSTID",
                    "FORCE");
        }
    }

    private void released(byte[] key, StreamPart.Released released) throws IOException {
        for (int i = 0; i < released.ids().length; i += 2) {
            String id = id(released.ids()[i], released.ids()[i + 1]);
            long count =
                    deliveries.count(deliveries.find(released.ids()[i], released.ids()[i + 1]));
            command(
                    "XNACK",
                    key,
                    released.group(),
                    "FAIL",
                    "IDS",
                    1,
                    id,
                    "RETRYCOUNT",
                    count,
                    "FORCE");
        }
    }

    private static String id(long ms, long seq) {
        return Long.toUnsignedString(ms) + "-" + Long.toUnsignedString(seq);
    }

    /// Passes on a command, made of [#words].
    public void command(Object... words) throws IOException {
        sink.accept(blobs(words));
    }

    /// {@return the words of a command} They are given as texts of one char per byte, numbers, bytes, or lists of those.
    public static List<byte[]> words(Object... words) {
        return arrays(blobs(words));
    }

    /// {@return a command on the Java heap, which the caller may keep or change}
    public static List<byte[]> arrays(List<Blob> command) {
        List<byte[]> arrays = new ArrayList<>(command.size());
        for (Blob word : command) {
            arrays.add(word.array());
        }
        return arrays;
    }

    private static List<Blob> blobs(Object[] words) {
        List<Blob> arguments = new ArrayList<>();
        for (Object word : words) {
            add(arguments, word);
        }
        return arguments;
    }

    private static void add(List<Blob> arguments, @Nullable Object word) {
        switch (word) {
            case Blob blob -> arguments.add(blob);
            case byte[] bytes -> arguments.add(Blob.of(bytes));
            case List<?> list -> list.forEach(each -> add(arguments, each));
            case null, default -> arguments.add(Blob.of(String.valueOf(word).getBytes(ISO_8859_1)));
        }
    }
}
