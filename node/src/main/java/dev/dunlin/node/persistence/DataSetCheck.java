// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.formats.rdb.LoadBatch;
import dev.dunlin.formats.rdb.LoadBatches;
import dev.dunlin.formats.rdb.LoadStep;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.formats.rdb.Unsupported;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Reads an RDB file as [DataSetLoad] would, but loads nothing. A replica does that before it deletes its own data.
///
/// Thread: a background thread; it blocks. Memory: one batch.
public final class DataSetCheck {
    private static final int BATCH_BYTES_MAX = 256 * 1024;
    private static final int BATCH_STEPS_MAX = 1024;

    private DataSetCheck() {}

    /// {@return whether the file has at least so many keys} It is read only until that is known.
    static boolean hasKeys(Path file, long keysMin) throws IOException {
        var limits = new RdbLimits(RdbLimits.STRING_BYTES_MAX, Integer.MAX_VALUE, false, true);
        try (InputStream input = Files.newInputStream(file);
                var reader = new RdbReader(RdbSource.of(input, Files.size(file)), limits)) {
            long announced = 0;
            long read = 0;
            while (Math.max(announced, read) < keysMin) {
                switch (reader.next()) {
                    case RdbRecord.ResizeDb(long keys, long _) -> announced += keys;
                    case RdbRecord.Entry _ -> read++;
                    case RdbRecord.End _ -> {
                        return false;
                    }
                    default -> {}
                }
            }
            return true;
        }
    }

    /// {@return whether the file is known to have neither keys nor functions} A load reports what is wrong with an unreadable one.
    static boolean isEmpty(Path file) {
        var limits = new RdbLimits(RdbLimits.STRING_BYTES_MAX, Integer.MAX_VALUE, true, true);
        try (InputStream input = Files.newInputStream(file);
                var reader = new RdbReader(RdbSource.of(input, Files.size(file)), limits)) {
            while (true) {
                switch (reader.next()) {
                    case RdbRecord.Entry _, RdbRecord.Function _ -> {
                        return false;
                    }
                    case RdbRecord.End _ -> {
                        return true;
                    }
                    default -> {}
                }
            }
        } catch (IOException _) {
            return false;
        }
    }

    /// {@return why the file cannot be loaded; empty if it can} A key that comes twice is found only by the load.
    public static Optional<String> problem(Path file, RdbLimits limits) {
        try (InputStream input = Files.newInputStream(file);
                var reader = new RdbReader(RdbSource.of(input, Files.size(file)), limits)) {
            var batches = new LoadBatches(reader, BATCH_BYTES_MAX, BATCH_STEPS_MAX);
            LoadBatch batch;
            do {
                batch = batches.next();
                batch.release();
                for (LoadStep step : batch.steps()) {
                    if (step instanceof LoadStep.ModuleValue(LoadStep.Key key, String module)) {
                        return Optional.of(Unsupported.module(module).message(key.name()));
                    }
                }
            } while (!batch.last());
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
