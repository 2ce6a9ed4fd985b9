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

    /// The value that is being read. It may continue in the next batch.
    private @Nullable ValueSlicer slicer;

    private LoadStep.@Nullable Key slicedKey;
    private boolean firstSlice;

    public LoadBatches(RdbReader reader, int bytesMax, int stepsMax) {
        if (bytesMax < 1 || stepsMax < 1) {
            throw new IllegalArgumentException("bytesMax " + bytesMax + ", stepsMax " + stepsMax);
        }
        this.reader = reader;
        // A long element must end its batch, because the reader keeps only the last one.
        this.bytesMax = Math.min(bytesMax, Blob.LONG_BYTES);
        this.stepsMax = stepsMax;
        reader.onRepair(repair -> add(new LoadStep.Repaired(repair), 0));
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
            if (slicer != null && slicedKey != null) {
                takeSlice(slicedKey, slicer);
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
        if (entry.value() instanceof RdbValue.Opaque(String module)) {
            add(new LoadStep.ModuleValue(key, module), key.name().length);
        } else {
            slicer = new ValueSlicer(entry.value(), ELEMENT_OVERHEAD_BYTES, bytesMax);
            slicedKey = key;
            firstSlice = true;
        }
    }

    private void takeSlice(LoadStep.Key key, ValueSlicer from) throws IOException {
        ValueSlice slice = from.next(bytesMax - bytes - key.name().length);
        if (slice != null) {
            add(new LoadStep.Put(key, slice, firstSlice), key.name().length + from.sliceBytes());
            firstSlice = false;
        }
        if (from.hasEnded()) {
            reader.valueEnded();
            slicer = null;
        }
    }
}
