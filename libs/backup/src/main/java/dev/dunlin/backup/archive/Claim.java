// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.backup.store.Store;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;

/// An archiver's right to write to a store that has no conditional writes (ADR 73).
///
/// Any write may arrive late and replace a segment. So all writes to one segment must have the same bytes:
///
/// - A writer first stores a segment as a *proposal*, under a name of its own. It writes the segment itself only if its
///   claim is still the highest after that.
/// - A new writer stores a higher claim. If the next segment has proposals, it must write that of the highest claim.
///
/// Either the old writer sees the claim, or the new one sees the proposal. That needs no clock and no deletes, but a
/// listing must show every write that has been answered.
///
/// Thread: one.
final class Claim {
    /// A listing is not atomic. It must not miss both a new claim and the one before it.
    private static final int KEPT = 16;

    private final Store store;
    private final String name;
    private final boolean deletes;

    private Claim(Store store, String name, boolean deletes) {
        this.store = store;
        this.name = name;
        this.deletes = deletes;
    }

    /// @param writerId random, and new for each call
    /// @param deletes whether the store deletes
    static Claim take(Store store, long writerId, boolean deletes) throws IOException {
        List<String> earlier = all(store);
        long number = earlier.isEmpty() ? 0 : LogNames.numberOf(earlier.getLast()) + 1;
        var claim = new Claim(store, LogNames.claimOf(number, writerId), deletes);
        store.put(LogNames.CLAIMS + claim.name, claim.name.getBytes(UTF_8));
        for (String old : earlier.subList(0, Math.max(0, earlier.size() - KEPT))) {
            claim.discard(LogNames.CLAIMS + old);
        }
        return claim;
    }

    private static List<String> all(Store store) throws IOException {
        return store.list(LogNames.CLAIMS).keySet().stream().filter(LogNames.CLAIM).toList();
    }

    /// {@return what an earlier writer may still write as this segment} It counts only if the segment is absent later.
    Optional<byte[]> proposed(long sequence) throws IOException {
        String folder = LogNames.folderOf(sequence);
        List<String> proposals =
                store.listAfter(folder, LogNames.prefixOf(sequence)).keySet().stream()
                        .filter(LogNames.PROPOSAL.and(each -> LogNames.numberOf(each) == sequence))
                        .toList();
        return proposals.isEmpty() ? Optional.empty() : store.readAll(folder + proposals.getLast());
    }

    /// When it returns, no archiver will ever write other bytes as this segment.
    void propose(long sequence, byte[] object) throws IOException {
        store.put(LogNames.proposalOf(sequence, name), object);
        List<String> claims = all(store);
        if (claims.isEmpty() || claims.getLast().compareTo(name) < 0) {
            // A lifecycle rule has deleted it, or the place was emptied. Higher claims may be gone
            // too.
            throw new DisplacedException(
                    "the claim " + store.address(LogNames.CLAIMS + name) + " is missing");
        }
        if (!claims.getLast().equals(name)) {
            throw new DisplacedException();
        }
    }

    /// Called when the segment itself is stored.
    void withdraw(long sequence) throws InterruptedIOException {
        discard(LogNames.proposalOf(sequence, name));
    }

    private void discard(String path) throws InterruptedIOException {
        try {
            if (deletes) {
                store.deleteFile(path);
            }
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException _) {
            // Retention or the next claim deletes it. Retention also reports a store that does not
            // delete.
        }
    }
}
