// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.scan;

import static java.util.stream.Collectors.toSet;

import dev.dunlin.backup.follow.Counters;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.ServerInfo;
import java.util.Set;

/// Decides from INFO whether a server can be scanned, and whether the copy is exact.
public final class ScanRules {
    /// What the user is told of a copy that may not be exact.
    private static final String MAY_MISS =
            "the copy can lack new and renamed keys, keep deleted keys, and have old values or a part of a"
                    + " transaction";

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

    /// {@return what the user is told at the end of a scan}
    public static String explain(Verdict verdict, String server) {
        return switch (verdict) {
            case EXACT ->
                    "the source has counted no write during the scan; later writes are not copied";
            case INEXACT ->
                    "warning: "
                            + server
                            + " was written to during the scan, so "
                            + MAY_MISS
                            + ". For an exact copy, import again with --flush, and either stop the writers first or add --follow";
            case UNKNOWN ->
                    "warning: "
                            + server
                            + " does not show whether it was written to during the scan. If it was, "
                            + MAY_MISS
                            + ". The copy is exact if all writers had stopped";
        };
    }

    static boolean hasFunctions(ServerInfo info) {
        return !info.text("redis_version").matches("[1-6]\\..*");
    }
}
