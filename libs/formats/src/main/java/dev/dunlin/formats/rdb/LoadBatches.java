// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Blob;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits a file into batches of limited size, which the reading thread passes to the node's loop.
///
/// A batch ends as soon as it has `bytesMax` bytes or `stepsMax` steps, if necessary in the middle of a collection; only a
/// single element can make it larger. The file does not count as loaded before the last batch: until then its end may be missing,
/// or its checksum may be wrong.
///
/// Thread: the one that reads the file, which blocks when the source does.
public final class LoadBatches {
    /// Heap that a step takes besides its bytes, roughly.
    private static final int STEP_OVERHEAD_BYTES = 64;

    private static final int ELEMENT_OVERHEAD_BYTES = 24;

    /// A longer string is a step of its own, which avoids copying it.
    private static final int RUN_STRING_BYTES_MAX = 4096;

    private final RdbReader reader;
    private final int bytesMax;
    private final int stepsMax;

    private List<LoadStep> steps = new ArrayList<>();
    private long bytes;

    /// The last step, as long as more strings can be added to it.
    private @Nullable StringRun run;

    /// A run begins as large as the previous one has become. Between collections, it has only a few strings.
    private int lastRunBytes;

    private int db;
    private boolean ended;
    private long emptyKeysSkipped;

    /// The collection that did not fit into the previous batch.
    private RdbValue.@Nullable Collection collection;

    /// The stream that did not fit into the previous batch.
    private RdbValue.@Nullable StreamParts stream;

    /// The string that did not fit into the previous batch.
    private @Nullable LongString string;

    private LoadStep.@Nullable Key collectionKey;
    private boolean collectionBegun;

    public LoadBatches(RdbReader reader, int bytesMax, int stepsMax) {
        if (bytesMax < 1 || stepsMax < 1) {
            throw new IllegalArgumentException("bytesMax " + bytesMax + ", stepsMax " + stepsMax);
        }
        this.reader = reader;
        // A long element must end its batch, because the reader keeps only the last one.
        this.bytesMax = Math.min(bytesMax, Blob.LONG_BYTES);
        this.stepsMax = stepsMax;
    }

    /// Reads the next batch.
    ///
    /// @throws RdbFormatException when the file is invalid; what was loaded before must then be discarded
    /// @throws IOException when the source fails
    /// @throws Invariant.Broken after the last batch
    public LoadBatch next() throws IOException {
        if (ended) {
            throw Invariant.broken("the file has ended");
        }
        while (!isFull() && !ended) {
            if (collection != null && collectionKey != null) {
                takeElements(collectionKey, collection);
            } else if (stream != null && collectionKey != null) {
                takePart(collectionKey, stream);
            } else if (string != null && collectionKey != null) {
                takePiece(collectionKey, string);
            } else {
                take(reader.next());
            }
        }
        var batch =
                new LoadBatch(
                        List.copyOf(steps),
                        bytes,
                        reader.offset(),
                        emptyKeysSkipped,
                        ended,
                        reader.retainLongStrings());
        steps = new ArrayList<>();
        bytes = 0;
        run = null;
        return batch;
    }

    private boolean isFull() {
        return bytes >= bytesMax || steps.size() >= stepsMax;
    }

    private void add(LoadStep step, long payloadBytes) {
        run = null;
        steps.add(step);
        bytes += STEP_OVERHEAD_BYTES + payloadBytes;
    }

    private void take(RdbRecord record) {
        switch (record) {
            case RdbRecord.Aux(String name, String value) ->
                    add(new LoadStep.Fact(name, value), (long) name.length() + value.length());
            case RdbRecord.SelectDb(int selected) -> db = selected;
            case RdbRecord.ResizeDb(long keys, long keysWithExpiry) ->
                    // These numbers may be wrong, and must not make the
                    // node reserve too much memory.
                    add(
                            new LoadStep.SizeHint(
                                    db,
                                    Math.min(keys, reader.keysLeftMax()),
                                    Math.min(keysWithExpiry, reader.keysLeftMax())),
                            0);
            case RdbRecord.Function(byte[] source) ->
                    add(new LoadStep.Function(source), source.length);
            case RdbRecord.ModuleAux(String module) ->
                    add(new LoadStep.ModuleDataSkipped(module), module.length());
            case RdbRecord.Entry entry -> takeEntry(entry);
            case RdbRecord.End(long skipped) -> {
                emptyKeysSkipped = skipped;
                ended = true;
            }
        }
    }

    /// {@return whether the entry is a short string, which was then added to a run}
    private boolean takeShortString(RdbRecord.Entry entry) {
        if (!(entry.value() instanceof RdbValue.StringBytes(byte[] value))
                || value.length > RUN_STRING_BYTES_MAX
                || entry.key().length > RUN_STRING_BYTES_MAX
                || entry.idleSeconds() != RdbRecord.Entry.UNKNOWN
                || entry.frequency() != RdbRecord.Entry.UNKNOWN) {
            return false;
        }
        StringRun into = run;
        if (into == null || into.db() != entry.db()) {
            into = new StringRun(entry.db(), lastRunBytes);
            add(new LoadStep.PutStrings(into), 0);
            run = into;
        }
        int before = into.bytes();
        into.add(entry.key(), value, entry.expireAtMs());
        bytes += into.bytes() - before;
        lastRunBytes = into.bytes();
        return true;
    }

    private void takeEntry(RdbRecord.Entry entry) {
        if (takeShortString(entry)) {
            return;
        }
        var key =
                new LoadStep.Key(
                        entry.db(),
                        entry.key(),
                        entry.expireAtMs(),
                        entry.idleSeconds(),
                        entry.frequency());
        switch (entry.value()) {
            case RdbValue.StringBytes(byte[] value) ->
                    add(
                            new LoadStep.PutString(key, value),
                            (long) key.name().length + value.length);
            case LongString pieces -> {
                string = pieces;
                collectionKey = key;
            }
            case RdbValue.Sketch(Blob value) ->
                    add(
                            new LoadStep.PutPacked(key, RdbType.MODULE, value),
                            (long) key.name().length + value.bytes());
            case RdbValue.Json(Blob text) ->
                    add(new LoadStep.PutJson(key, text), (long) key.name().length + text.bytes());
            case RdbValue.Collection elements -> {
                Blob blob = elements.blob();
                if (blob != null && !blob.isNative() && blob.bytes() <= bytesMax) {
                    add(
                            new LoadStep.PutPacked(key, elements.type(), blob),
                            (long) key.name().length + blob.bytes());
                } else {
                    collection = elements;
                    collectionKey = key;
                    collectionBegun = false;
                }
            }
            case RdbValue.StreamParts parts -> {
                stream = parts;
                collectionKey = key;
                collectionBegun = false;
            }
            case RdbValue.Opaque value ->
                    add(new LoadStep.ModuleValue(key, value.module()), key.name().length);
        }
    }

    private void takePiece(LoadStep.Key key, LongString from) throws IOException {
        var step = new LoadStep.PutPiece(key, from.bytes(), from.position(), from.next());
        add(step, step.piece().length);
        if (!from.hasNext()) {
            string = null;
            collectionKey = null;
        }
    }

    private void takePart(LoadStep.Key key, RdbValue.StreamParts from) throws IOException {
        StreamPart part = from.next();
        if (part == null) {
            stream = null;
            collectionKey = null;
            return;
        }
        add(new LoadStep.PutStream(key, part, !collectionBegun), key.name().length + part.bytes());
        collectionBegun = true;
    }

    private void takeElements(LoadStep.Key key, RdbValue.Collection from) throws IOException {
        List<Blob> taken = new ArrayList<>();
        long payloadBytes = key.name().length;
        boolean ends;
        // Take at least one element, because a key as long as a batch would
        // never get any further otherwise.
        do {
            int before = taken.size();
            ends = !from.next();
            if (!ends) {
                from.addTo(taken);
            }
            for (Blob element : taken.subList(before, taken.size())) {
                payloadBytes += (long) element.bytes() + ELEMENT_OVERHEAD_BYTES;
            }
        } while (!ends && bytes + payloadBytes < bytesMax);
        if (!taken.isEmpty()) {
            add(new LoadStep.PutElements(key, from.type(), taken, !collectionBegun), payloadBytes);
            collectionBegun = true;
        }
        if (ends) {
            collection = null;
            collectionKey = null;
        }
    }
}
