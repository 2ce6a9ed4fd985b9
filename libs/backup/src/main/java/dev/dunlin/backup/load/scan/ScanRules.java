// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.scan;

import static java.util.stream.Collectors.toSet;

import dev.dunlin.backup.follow.Counters;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.ServerInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Decides from INFO whether a server can be scanned, and whether the copy is exact.
public final class ScanRules {
    /// A save resets this counter. The replication offset would not do, because pings advance it.
    private static final String CHANGES = "rdb_changes_since_last_save";

    private static final String SAVED = "rdb_last_save_time";

    private ScanRules() {}

    public static void requireScannable(String server, ServerInfo info) throws BackupException {
        // Its payloads may have a FieldTtlTrailer, which a file cannot hold.
        if (!info.text("dunlin_version").isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.USAGE,
                    server + " is a Dunlin node, which gives an exact snapshot",
                    "leave out --scan");
        }
        if (info.text("master_link_status").equals("down")) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    server + " is a replica without a link to its primary, so its data may be old",
                    "name the primary");
        }
    }

    /// {@return whether a copy that was made between these moments is exact}
    ///
    /// The counter of changes decides if it can. But a save resets it, some services hide it, and Valkey 9.2 counts expiry there.
    /// The calls of write commands decide then.
    public static Verdict verdict(Counters before, Counters after) {
        ServerInfo now = after.info();
        long changes = now.number(CHANGES) - before.info().number(CHANGES);
        if (changes == 0
                && !now.text(CHANGES).isEmpty()
                && now.text(SAVED).equals(before.info().text(SAVED))) {
            return Verdict.EXACT;
        }
        if (changes > Math.max(0, after.removals() - before.removals())) {
            return Verdict.INEXACT;
        }
        Set<Counters.Kind> called =
                after.commands().entrySet().stream()
                        .filter(calls -> calls.getValue().count() != before.calls(calls.getKey()))
                        .map(calls -> calls.getValue().kind())
                        .collect(toSet());
        if (!after.countsCallsSince(before)) {
            return Verdict.UNKNOWN;
        }
        if (called.contains(Counters.Kind.WRITE)) {
            return Verdict.INEXACT;
        }
        return called.contains(Counters.Kind.UNKNOWN) ? Verdict.UNKNOWN : Verdict.EXACT;
    }

    /// {@return what a copy may lack that was made between these moments, besides the writes of its [#verdict]}
    static List<OmissionKind> silentChanges(Counters before, Counters after) {
        List<OmissionKind> kinds = new ArrayList<>();
        if (after.hasEvictedSince(before)) {
            kinds.add(OmissionKind.SOURCE_EVICTIONS);
        }
        if (after.calls(Counters.BITFIELD) != before.calls(Counters.BITFIELD)) {
            kinds.add(OmissionKind.BITFIELD_PADDING);
        }
        return kinds;
    }

    static boolean hasFunctions(ServerInfo info) {
        return !info.text("redis_version").matches("[1-6]\\..*");
    }
}
