// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What the user has chosen for a restore or an import.
///
/// @param database the only database to take, which becomes database 0; null for all
/// @param keys the only keys to take, and no functions unless it only excludes; null for all
/// @param slots the only slots to change; unless that is all of them, no functions are taken
/// @param accepted the omissions that neither refuse the load nor make it fail
/// @param skipMemoryCheck whether data that may not fit into the target gets a warning, instead of being measured
/// @param newerVersions whether RDB versions that are newer than all known ones are tried, whatever the target says
public record LoadOptions(
        Existing existing,
        @Nullable Integer database,
        @Nullable KeyFilter keys,
        ChosenSlots slots,
        Set<OmissionKind> accepted,
        boolean skipMemoryCheck,
        boolean dryRun,
        boolean newerVersions) {
    /// {@return options that take everything}
    public static LoadOptions ofAll(Existing existing, boolean skipMemoryCheck) {
        return new LoadOptions(
                existing, null, null, ChosenSlots.ALL, Set.of(), skipMemoryCheck, false, false);
    }

    public LoadOptions asDryRun() {
        return new LoadOptions(
                existing, database, keys, slots, accepted, skipMemoryCheck, true, newerVersions);
    }

    public LoadOptions withKeys(KeyFilter only) {
        return new LoadOptions(
                existing, database, only, slots, accepted, skipMemoryCheck, dryRun, newerVersions);
    }

    public LoadOptions accepting(Set<OmissionKind> kinds) {
        return new LoadOptions(
                existing, database, keys, slots, kinds, skipMemoryCheck, dryRun, newerVersions);
    }

    /// {@return options that write the same keys into an empty node, from inputs that have passed their check}
    public LoadOptions forMeasuring() {
        return new LoadOptions(
                Existing.REFUSE, database, keys, ChosenSlots.ALL, accepted, true, false, true);
    }

    /// {@return options that write all keys into an empty node, because a logged command may depend on any of them}
    public LoadOptions forStaging() {
        return new LoadOptions(
                Existing.REFUSE, null, null, ChosenSlots.ALL, accepted, true, false, newerVersions);
    }

    public boolean accepts(OmissionKind kind) {
        return accepted.contains(kind);
    }

    /// {@return whether the target's keys stay, so that its clients keep working}
    public boolean merges() {
        return existing == Existing.MERGE || existing == Existing.KEEP;
    }

    public boolean takesFunctions() {
        return wantsFunctions() && slots.equals(ChosenSlots.ALL) && existing != Existing.KEEP;
    }

    /// {@return whether it adds the libraries that the target lacks} A shard that has lost its keys has lost them too.
    public boolean addsFunctions() {
        return wantsFunctions() && existing == Existing.KEEP;
    }

    private boolean wantsFunctions() {
        return keys == null || keys.onlyExcludes();
    }

    public boolean takes(byte[] key) {
        return keys == null || keys.takes(key);
    }

    /// What to do when the target has keys.
    public enum Existing {
        REFUSE,
        /// Replace those of the same name.
        MERGE,
        /// Write only the keys that do not exist, each in one step. A log must pass through `Staging` first.
        KEEP,
        FLUSH
    }
}
