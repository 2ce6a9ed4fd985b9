// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import static dev.dunlin.base.advice.Advice.commandName;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.backup.run.BackupException;
import java.io.IOException;
import java.io.InterruptedIOException;
import org.jspecify.annotations.Nullable;

/// What a store has done when it was tried. Servers that speak S3 differ, and so do the rights of their users.
///
/// @param deleteFailure null if deleting works
public record StoreProbe(Conditions conditions, @Nullable BackupException deleteFailure) {
    /// Nothing deletes this file, so two probes at a time cannot mislead each other.
    private static final String KEPT = "probe";

    private static final String DELETED = "probe-delete";
    private static final byte[] CONTENT =
            (commandName("archive") + " tests the store with this file.\n").getBytes(UTF_8);

    /// What a store does with [Store#create].
    public enum Conditions {
        ENFORCED,
        IGNORED,
        REFUSED
    }

    /// Throws if the store takes no writes.
    ///
    /// @param folder gets a small file
    public static StoreProbe run(Store store, String folder) throws IOException {
        Store.Creation first = store.create(folder + KEPT, CONTENT);
        // If the store refuses this too, the condition was not the reason.
        store.put(folder + DELETED, CONTENT);
        Store.Creation second =
                first == Store.Creation.EXISTS ? first : store.create(folder + KEPT, CONTENT);
        Conditions conditions =
                switch (second) {
                    case EXISTS -> Conditions.ENFORCED;
                    case CREATED -> Conditions.IGNORED;
                    case UNSUPPORTED -> Conditions.REFUSED;
                };
        if (tryDelete(store, folder) == null) {
            return new StoreProbe(conditions, null);
        }
        // An outage that has just begun fails this write too, and says nothing about deletes.
        store.put(folder + DELETED, CONTENT);
        return new StoreProbe(conditions, tryDelete(store, folder));
    }

    private static @Nullable BackupException tryDelete(Store store, String folder)
            throws InterruptedIOException {
        try {
            store.delete(folder, DELETED::equals);
            return null;
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            return BackupException.of(e);
        }
    }
}
