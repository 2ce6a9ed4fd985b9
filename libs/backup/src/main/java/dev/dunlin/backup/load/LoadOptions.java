// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// What the user has chosen for a restore or an import.
///
/// @param database the only database to take, which becomes database 0; null for all
/// @param keys the only keys of snapshots to take, and then no functions; null for all
/// @param skipModules whether values and commands of modules that Dunlin lacks are left out instead
///     of refused
/// @param skipMemoryCheck whether data that seems too large for the target gets a warning instead
///     of a refusal
/// @param newerVersions whether RDB versions that are newer than all known ones are tried, whatever the target says
/// @param approveFlush is told how many keys are about to be deleted, and throws to prevent it
public record LoadOptions(
        Existing existing,
        @Nullable Integer database,
        @Nullable KeyPattern keys,
        boolean skipModules,
        boolean skipMemoryCheck,
        boolean dryRun,
        boolean newerVersions,
        LongConsumer approveFlush) {
    /// {@return options that take everything, and ask nothing}
    public static LoadOptions ofAll(Existing existing, boolean skipMemoryCheck) {
        return new LoadOptions(existing, null, null, false, skipMemoryCheck, false, false, _ -> {});
    }

    boolean takes(byte[] key) {
        return keys == null || keys.matches(key);
    }

    /// What to do when the target has keys.
    public enum Existing {
        REFUSE,
        MERGE,
        FLUSH
    }
}
