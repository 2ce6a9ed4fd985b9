// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.live;

import dev.dunlin.backup.follow.KeySet;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.load.replay.PayloadSpool;
import dev.dunlin.backup.load.replay.Replay;
import dev.dunlin.backup.load.scan.KeyScan;
import dev.dunlin.backup.load.write.Pipelines;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.formats.rdb.RdbRecord;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// The copies that the target has of one source shard's keys. It deletes only keys that this import has written. Databases have the
/// source's numbers.
///
/// The target has carried out everything when a method returns. So a later copy of the same slots cannot be overtaken.
///
/// Thread: one at a time.
final class CopiedKeys implements Closeable {
    @FunctionalInterface
    private interface Writes {
        void send() throws IOException;
    }

    private record Key(int database, ByteBuffer name) {}

    private final Pass pass;
    private final KeySet copied;
    private final Replay.Watcher watcher;
    private final PayloadSpool batch;
    private final Pipelines out;
    private final Replay replay;

    /// Those of the present batch.
    private final Set<Key> written = new HashSet<>();

    /// @param copied all keys that the import has written, of all shards
    CopiedKeys(Pass pass, Shard shard, KeySet copied, Path scratch, Replay.Watcher watcher)
            throws IOException {
        this.pass = pass;
        this.copied = copied;
        this.watcher = watcher;
        this.batch = new PayloadSpool(shard, scratch);
        this.out = new Pipelines(pass.target());
        this.replay =
                new Replay(
                        pass,
                        batch,
                        out,
                        entry -> {
                            remember(entry);
                            written.add(new Key(entry.db(), ByteBuffer.wrap(entry.key())));
                        });
    }

    private void remember(RdbRecord.Entry entry) throws IOException {
        copied.add(entry.db(), entry.key());
        watcher.writing(entry);
    }

    /// Writes the result of the first scan.
    void write(Input scanned, Progress.Phase phase) throws IOException {
        change(() -> scanned.read(new Replay(pass, scanned, out, this::remember), phase));
    }

    /// Makes the keys of these names what they are on the source now. {@return the size of each name's payloads}
    ///
    /// It does not read the keys that the filter leaves out, which the first scan has counted.
    long[] copy(KeyScan source, List<Integer> databases, List<byte[]> names) throws IOException {
        int[] taken =
                IntStream.range(0, names.size())
                        .filter(i -> pass.options().takes(names.get(i)))
                        .toArray();
        long[] bytes = new long[names.size()];
        if (taken.length > 0) {
            long[] ofTaken =
                    copyAll(source, databases, IntStream.of(taken).mapToObj(names::get).toList());
            for (int i = 0; i < taken.length; i++) {
                bytes[taken[i]] = ofTaken[i];
            }
        }
        return bytes;
    }

    private long[] copyAll(KeyScan source, List<Integer> databases, List<byte[]> names)
            throws IOException {
        long[] bytes = batch.fill(rdb -> source.dump(databases, names, rdb));
        written.clear();
        change(() -> batch.read(replay, (_, _, _) -> {}));
        for (int database : databases) {
            // A key that has expired or is left out must not keep an earlier value either.
            List<byte[]> gone = new ArrayList<>();
            for (byte[] name : names) {
                if (!written.contains(new Key(database, ByteBuffer.wrap(name)))
                        && isCopy(database, name)) {
                    gone.add(name);
                }
            }
            delete(database, gone);
        }
        return bytes;
    }

    /// How many copies the target has, and how many of their keys the source no longer has.
    ///
    /// @param databases those that have other copies
    record Swept(long copies, long vanished, Set<Integer> databases) {}

    Swept countVanished(KeyScan source) throws IOException {
        return sweep(new Sweep(source, false), _ -> true);
    }

    Swept deleteVanished(KeyScan source, IntPredicate databases) throws IOException {
        return sweep(new Sweep(source, true), databases);
    }

    private Swept sweep(Sweep sweep, IntPredicate databases) throws IOException {
        IntPredicate chosen =
                ofTarget ->
                        pass.database(ofSource(ofTarget)) == ofTarget
                                && databases.test(ofSource(ofTarget));
        for (Shard shard : pass.target().shards()) {
            if (shard.slots().intersects(batch.slots())) {
                pass.target().forEachKey(shard, chosen, sweep);
            }
        }
        sweep.finish();
        return new Swept(sweep.copies, sweep.vanished, sweep.remaining);
    }

    private int ofSource(int ofTarget) {
        Integer only = pass.options().database();
        return only == null ? ofTarget : only;
    }

    private boolean isCopy(int database, byte[] key) throws IOException {
        return batch.slots().contains(Slot.ofKey(key)) && copied.contains(database, key);
    }

    private void delete(int database, List<byte[]> keys) throws IOException {
        change(() -> {
            for (byte[] key : keys) {
                replay.delete(database, key);
            }
        });
        for (byte[] key : keys) {
            copied.remove(database, key);
        }
    }

    /// A failure of the target ends the import. Only those of the source may pass.
    private void change(Writes writes) throws IOException {
        try {
            writes.send();
            out.drain();
        } catch (BackupException e) {
            if (!e.mayPass()) {
                throw e;
            }
            throw new BackupException(
                    e.kind() == BackupException.Kind.LOST
                            ? BackupException.Kind.FAILED
                            : BackupException.Kind.PRECONDITION,
                    String.valueOf(e.getMessage()),
                    e.advice());
        }
    }

    @Override
    public void close() throws IOException {
        try (batch) {
            out.close();
        }
    }

    private final class Sweep implements Target.KeyVisitor {
        private final KeyScan source;
        private final List<byte[]> keys = new ArrayList<>();
        private final Set<Integer> remaining = new TreeSet<>();
        private final boolean deletes;
        private int database;
        private long copies;
        private long vanished;

        Sweep(KeyScan source, boolean deletes) {
            this.source = source;
            this.deletes = deletes;
        }

        @Override
        public void visit(int ofTarget, byte[] key) throws IOException {
            int ofSource = ofSource(ofTarget);
            if (!isCopy(ofSource, key)) {
                return;
            }
            if (ofSource != database || keys.size() == KeyScan.BATCH_KEYS_MAX) {
                finish();
            }
            database = ofSource;
            keys.add(key);
        }

        void finish() throws IOException {
            if (!keys.isEmpty()) {
                List<byte[]> missing = source.missing(database, keys);
                copies += keys.size();
                vanished += missing.size();
                if (missing.size() < keys.size()) {
                    remaining.add(database);
                }
                if (deletes) {
                    delete(database, missing);
                }
                keys.clear();
            }
        }
    }
}
