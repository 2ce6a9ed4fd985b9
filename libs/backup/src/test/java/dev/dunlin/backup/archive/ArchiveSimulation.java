// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.Catalog;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.TestBackups;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Task;
import dev.dunlin.backup.store.MemoryStore;
import dev.dunlin.backup.store.Store;
import dev.dunlin.backup.store.StoreProbe;
import dev.dunlin.backup.store.StoreProbe.Conditions;
import dev.dunlin.base.retention.Retention;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.concurrent.Semaphore;

/// Three archivers write and prune one archive, and take over at any moment without waiting for each other.
///
/// Each has a thread, but only one runs at a time, from one request to the next. The seed chooses which. Requests are
/// lost, lose their replies, or arrive much later, also after their sender has died.
final class ArchiveSimulation {
    private static final int STEPS = 1200;
    private static final long STEP_MS = 10;
    private static final long KEEP_MS = 500;

    /// A mistake that the simulation must find.
    enum Bug {
        NONE,
        TRUSTS_CONDITIONS,
        IGNORES_HIGHER_CLAIMS,
        IGNORES_PROPOSALS,
        PRUNES_BEFORE_STORING
    }

    private final Random random;
    private final Bug bug;
    private final MemoryStore.Bucket bucket = new MemoryStore.Bucket();
    private final Store direct = new MemoryStore(bucket);
    private final List<MemoryStore.Request<?>> delayed = new ArrayList<>();
    private final Semaphore paused = new Semaphore(0);
    private long nowMs = 1000;

    ArchiveSimulation(Random random, Conditions conditions, Bug bug) {
        this.random = random;
        this.bug = bug;
        bucket.conditions = conditions;
        bucket.deletes = random.nextInt(5) > 0;
    }

    /// {@return how many segments were stored during the faults}
    long run() throws IOException {
        String ofUser = TestBackups.write(direct, 1, TestBackups.OF_A_USER);
        try (var first = new Client();
                var second = new Client();
                var third = new Client()) {
            Client running = first;
            int turnLength = 5 + random.nextInt(80);
            for (int step = 0; step < STEPS; step++) {
                nowMs += STEP_MS;
                if (random.nextInt(turnLength) == 0) {
                    running = List.of(first, second, third).get(random.nextInt(3));
                }
                running.step();
                if (!delayed.isEmpty() && random.nextInt(60) == 0) {
                    delayed.remove(random.nextInt(delayed.size())).arrive();
                }
                if (step % 100 == 0) {
                    requireIntact();
                }
            }
        }
        long segments = new ArchiveLog(direct).newest() + 1;
        for (MemoryStore.Request<?> request : delayed) {
            request.arrive();
        }
        requireIntact();
        requireRecovery(ofUser);
        return segments;
    }

    private void requireIntact() throws IOException {
        assertThat(bucket.replaced).as("damaged by a second write").isEmpty();
        var _ = new ArchiveSurvey(direct, new Progress(_ -> {})).verify();
    }

    /// One archiver continues, and leaves nothing of the others behind.
    private void requireRecovery(String ofUser) throws IOException {
        bucket.deletes = true;
        SegmentWriter writer = open(direct);
        nowMs += 2 * Retention.RUNNING_MAX.toMillis();
        ArchiveIndex.Base base = writeBase(direct, writer);
        append(writer, next(writer).withBase(base).retiringBefore(nowMs, nowMs));
        prune(direct, writer.index());

        requireIntact();
        // Late writes can bring back a deleted base without its manifest. That looks like a user's,
        // and must stay.
        assertThat(new Catalog(direct).all())
                .filteredOn(each ->
                        !each.isComplete()
                                || bucket.objects.containsKey(each.name() + "/manifest.json"))
                .map(StoredBackup::name)
                .containsExactly(ofUser, base.name());
        assertThat(direct.list(LogNames.folderOf(0))).hasSize(1);
    }

    private SegmentWriter open(Store store) throws IOException {
        StoreProbe probe = StoreProbe.run(store, LogNames.ROOT);
        assertThat(probe.conditions()).isEqualTo(bucket.conditions);
        return SegmentWriter.open(
                store,
                bug == Bug.TRUSTS_CONDITIONS ? new StoreProbe(Conditions.ENFORCED, null) : probe,
                random.nextLong(),
                nowMs);
    }

    /// Runs until the archiver is displaced or dies.
    private void archive(Store store) throws IOException {
        SegmentWriter writer = open(store);
        while (true) {
            ArchiveIndex.Base base = writeBase(store, writer);
            for (int left = random.nextInt(4); left > 0; left--) {
                append(writer, next(writer));
            }
            ArchiveIndex index = next(writer).withBase(base).retiringBefore(nowMs - KEEP_MS, nowMs);
            if (bug == Bug.PRUNES_BEFORE_STORING) {
                prune(store, index);
            }
            append(writer, index);
            if (bucket.deletes && random.nextBoolean()) {
                prune(store, index);
                append(writer, next(writer).withoutRetired(index.retired()));
            }
        }
    }

    private ArchiveIndex.Base writeBase(Store store, SegmentWriter writer) throws IOException {
        long first = writer.index().sequence() + 1;
        return new ArchiveIndex.Base(
                TestBackups.write(store, nowMs, first), nowMs, first, first, Map.of());
    }

    private ArchiveIndex next(SegmentWriter writer) {
        return writer.index().next(writer.sum(), nowMs, "");
    }

    private void prune(Store store, ArchiveIndex index) throws IOException {
        new Pruning(store, index, index.retired(), nowMs - KEEP_MS).run(_ -> {});
    }

    private void append(SegmentWriter writer, ArchiveIndex index) throws IOException {
        byte[] object = new Segment().finish(index);
        while (true) {
            try {
                writer.append(index, object);
                // Retention may have deleted it while the writer was stopped.
                assertThat(bucket.objects.getOrDefault(LogNames.pathOf(index.sequence()), object))
                        .withFailMessage("an acknowledged segment is damaged")
                        .isEqualTo(object);
                return;
            } catch (BackupException e) {
                if (random.nextInt(3) == 0) {
                    throw e;
                }
            }
        }
    }

    /// The store as an archiver with a [Bug] sees it.
    private final class View extends MemoryStore {
        private String claim = "";

        View(Network network) {
            super(bucket, network);
        }

        @Override
        public void put(String path, byte[] content) throws IOException {
            // Only the listing after a proposal is the one that checks the claim.
            claim = path.contains(".proposal-") ? path.split("proposal-", 2)[1] : "";
            super.put(path, content);
        }

        @Override
        public NavigableMap<String, Long> list(String folder) throws IOException {
            NavigableMap<String, Long> entries = super.list(folder);
            if (bug == Bug.IGNORES_PROPOSALS) {
                entries.keySet().removeIf(LogNames.PROPOSAL);
            } else if (bug == Bug.IGNORES_HIGHER_CLAIMS
                    && folder.equals(LogNames.CLAIMS)
                    && !claim.isEmpty()) {
                entries.tailMap(claim, false).clear();
            }
            return entries;
        }
    }

    private final class Client implements MemoryStore.Network, Closeable {
        private final Semaphore turn = new Semaphore(0);
        private volatile boolean ended;
        private final Task<Boolean> task = new Task<>(this::live);

        private boolean live() throws InterruptedIOException {
            try {
                awaitTurn();
                while (true) {
                    try {
                        archive(new View(this));
                    } catch (InterruptedIOException e) {
                        throw e;
                    } catch (IOException _) {
                        // It is restarted, and knows nothing.
                    }
                }
            } finally {
                ended = true;
                paused.release();
            }
        }

        void step() throws IOException {
            turn.release();
            paused.acquireUninterruptibly();
            if (ended) {
                boolean _ = task.result();
            }
        }

        private void awaitTurn() throws InterruptedIOException {
            try {
                turn.acquire();
            } catch (InterruptedException _) {
                throw Parallel.interrupted();
            }
        }

        @Override
        public <T> T send(String verb, MemoryStore.Request<T> request) throws IOException {
            paused.release();
            awaitTurn();
            switch (random.nextInt(verb.equals("PUT") ? 40 : 200)) {
                case 0 -> {
                    /* The request is lost. */
                }
                case 1 -> request.arrive();
                case 2 -> delayed.add(request);
                case 3 -> {
                    // The library has retried, and its first attempt is still on the way.
                    delayed.add(request);
                    return request.arrive();
                }
                default -> {
                    return request.arrive();
                }
            }
            throw new BackupException(BackupException.Kind.FAILED, "no reply", "retry");
        }

        @Override
        public void close() {
            task.close();
        }
    }
}
