// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.follow;

import java.util.Optional;

/// A primary at one moment.
///
/// @param epoch its config epoch, which changes when it gets slots; empty without a cluster
/// @param announcedBefore at least how many announcements it had made when the counters were read
/// @param announcedAfter at most how many
public record Mark(Counters counters, String epoch, long announcedBefore, long announcedAfter) {
    public boolean isCluster() {
        return counters.info().number("cluster_enabled") != 0;
    }

    public String replicationId() {
        return counters.info().text("master_replid");
    }

    /// {@return whether a SWAPDB would go unnoticed} No cluster allows that command.
    public boolean hidesSwaps() {
        return !isCluster() && counters.commands().isEmpty();
    }

    /// {@return whether a client may have sent BITFIELD since that moment} A server that [#hidesSwaps] confirms no copy anyway.
    public boolean mayHaveRunBitfieldSince(Mark before) {
        return !hidesSwaps()
                && (!counters.countsCallsSince(before.counters)
                        || counters.calls(Counters.BITFIELD)
                                != before.counters.calls(Counters.BITFIELD));
    }

    /// {@return why keys may have changed since that moment without an announcement}
    public Optional<String> gapSince(Mark before) {
        if (!epoch.equals(before.epoch)) {
            return Optional.of("its config epoch has changed");
        }
        // It may have been a replica meanwhile, and have loaded a snapshot.
        if (!replicationId().equals(before.replicationId())) {
            return Optional.of("its replication id has changed");
        }
        if (counters.calls("pfdebug") > before.counters.calls("pfdebug")) {
            return Optional.of("PFDEBUG may have changed the encoding of a key");
        }
        if (isCluster() || (hidesSwaps() && before.hidesSwaps())) {
            return Optional.empty();
        }
        if (before.hidesSwaps() || !counters.countsCallsSince(before.counters)) {
            return Optional.of("its statistics were reset, which could hide a SWAPDB");
        }
        return counters.calls("swapdb") == before.counters.calls("swapdb")
                ? Optional.empty()
                : Optional.of("databases were swapped");
    }
}
