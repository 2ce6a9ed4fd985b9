// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.store.Store;
import dev.dunlin.backup.store.StoreProbe;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Appends segments to an archive. A stored segment never gets other bytes, however many archivers try to write it.
///
/// Thread: one.
final class SegmentWriter {
    /// Writes that began before a claim may still add to the log.
    private static final int TAKEOVER_ATTEMPTS = 3;

    private final Store store;
    private final ArchiveLog log;
    private final StoreProbe.Conditions conditions;

    /// Null if the store enforces conditions.
    private final @Nullable Claim claim;

    private ArchiveIndex index = ArchiveIndex.EMPTY;
    private long sum;

    private SegmentWriter(Store store, StoreProbe.Conditions conditions, @Nullable Claim claim) {
        this.store = store;
        this.log = new ArchiveLog(store);
        this.conditions = conditions;
        this.claim = claim;
    }

    /// {@return a writer at the end of the log} That is safe at any time, but may displace one that works.
    ///
    /// @param writerId random, and new for each call
    static SegmentWriter open(Store store, StoreProbe probe, long writerId, long nowMs)
            throws IOException {
        Claim claim =
                probe.conditions() == StoreProbe.Conditions.ENFORCED
                        ? null
                        : Claim.take(store, writerId, probe.deleteFailure() == null);
        var writer = new SegmentWriter(store, probe.conditions(), claim);
        writer.continueAt(
                claim == null ? writer.log.newest() : writer.finishProposed(claim), nowMs);
        return writer;
    }

    /// {@return the number of the newest segment, after the one that an earlier writer has proposed is stored}
    private long finishProposed(Claim own) throws IOException {
        for (int attempt = 0; attempt < TAKEOVER_ATTEMPTS; attempt++) {
            long newest = log.newest();
            Optional<byte[]> proposed = own.proposed(newest + 1);
            if (log.newest() == newest) {
                if (proposed.isEmpty()) {
                    return newest;
                }
                write(newest + 1, proposed.get());
                return newest + 1;
            }
        }
        throw new DisplacedException();
    }

    private void continueAt(long newest, long nowMs) throws IOException {
        List<BackupException> skipped = new ArrayList<>();
        ArchiveLog.Stored last = log.readableUpTo(newest, skipped::add).orElse(null);
        for (BackupException failure : skipped) {
            if (failure.getCause() instanceof Segment.UnknownFormatException) {
                throw new BackupException(
                        failure.kind(),
                        String.valueOf(failure.getMessage()),
                        "use the clusterctl that has written it, or name a new directory or prefix");
            }
        }
        if (last != null) {
            index = skipped.isEmpty() ? last.index() : last.index().skippingTo(newest, nowMs);
            sum = Segment.sum(last.object());
        }
    }

    /// {@return the index at the end of the log}
    ArchiveIndex index() {
        return index;
    }

    /// {@return the `previousSum` of the next segment}
    long sum() {
        return sum;
    }

    /// Stores the next segment. After a failure, it may be called again only with the same bytes.
    ///
    /// @throws DisplacedException if this writer must end
    void append(ArchiveIndex next, byte[] object) throws IOException {
        write(next.sequence(), object);
        index = next;
        sum = Segment.sum(object);
    }

    /// Throws if the log is beyond the next segment. After a long pause, retention may have freed that name again.
    void requireAtEnd() throws IOException {
        if (log.newest() > index.sequence() + 1) {
            throw new DisplacedException();
        }
    }

    private void write(long sequence, byte[] object) throws IOException {
        if (claim != null) {
            claim.propose(sequence, object);
        }
        if (conditions == StoreProbe.Conditions.REFUSED) {
            store.put(LogNames.pathOf(sequence), object);
        } else {
            create(LogNames.pathOf(sequence), object);
        }
        if (claim != null) {
            claim.withdraw(sequence);
        }
    }

    private void create(String path, byte[] object) throws IOException {
        Store.Creation creation = store.create(path, object);
        if (creation == Store.Creation.CREATED) {
            return;
        }
        // An earlier attempt may have succeeded, although its reply was lost.
        byte[] stored =
                store.readAll(path)
                        .orElseThrow(() ->
                                new BackupException(
                                        BackupException.Kind.FAILED,
                                        "the store has refused the conditional write of "
                                                + store.address(path),
                                        "check the store; if it has changed, restart "
                                                + commandName("archive")));
        if (!Arrays.equals(stored, object)) {
            throw new DisplacedException();
        }
    }
}
