// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.scan;

import dev.dunlin.backup.load.model.LoadLosses;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Finds what a source has but does not show to a scan. Behind a service's proxy, SCAN may cover only one of several shards.
///
/// Thread: the caller's.
public final class ScanCoverage {
    private static final int NAMES_AT_ONCE = 512;

    /// A server as it was before the scan.
    private record Server(Shard shard, ServerInfo info, boolean hidesFunctions) {}

    private final Servers source;
    private final Progress progress;
    private final List<Server> servers = new ArrayList<>();

    /// Call it before the scan.
    public ScanCoverage(Servers source, Progress progress) throws IOException {
        this.source = source;
        this.progress = progress;
        for (Shard shard : source.withRetries(progress, source::shards)) {
            servers.add(source.ask(shard.address(), link -> describe(shard, link)));
        }
    }

    private static Server describe(Shard shard, Link link) throws IOException {
        ServerInfo info = link.info();
        return new Server(
                shard,
                info,
                link.attempt("FUNCTION", "DUMP") instanceof Link.Refusal refusal
                        && !link.error("FUNCTION DUMP", refusal).mayPass()
                        && ScanCoverageRules.hidesFunctions(info, refusal.text()));
    }

    /// Adds what the scan lacks to the losses.
    ///
    /// @param trial has read the result of the scan
    public void check(Pass trial) throws IOException {
        LoadLosses losses = trial.tally().losses();
        long reported = 0;
        for (Server server : servers) {
            reported += keys(server.info, trial);
            if (server.hidesFunctions && trial.options().takesFunctions()) {
                losses.add(OmissionKind.HIDDEN_FUNCTIONS, server.shard.address().toString());
            }
        }
        if (!ScanCoverageRules.isFarFewer(trial.tally().entries().sum(), reported)) {
            return;
        }
        // Short-lived keys vanish between SCAN and DUMP, so only the number of names proves it.
        progress.begin("counting the keys of the source", 0);

        for (Shard shard : source.withRetries(progress, source::shards)) {
            try (Link link = source.connect(shard.address())) {
                recount(link, trial);
            }
        }
    }

    private static void recount(Link link, Pass trial) throws IOException {
        ServerInfo before = link.info();
        long found = 0;
        for (int database : databases(before, trial)) {
            found += countNames(link, database);
        }
        long reported = Math.min(keys(before, trial), keys(link.info(), trial));
        if (!ScanCoverageRules.isFarFewer(found, reported)) {
            return;
        }
        trial.tally()
                .losses()
                .add(
                        OmissionKind.UNSCANNED_KEYS,
                        link.address()
                                + " returns only "
                                + found
                                + " of its "
                                + reported
                                + " keys");
    }

    /// Some services have no SELECT, and database 0 comes first.
    private static long countNames(Link link, int database) throws IOException {
        if (database != 0) {
            link.call("SELECT", database);
        }
        long count = 0;
        String cursor = "0";
        do {
            Parallel.giveWay();
            if (!(link.call("SCAN", cursor, "COUNT", NAMES_AT_ONCE) instanceof List<?> page)
                    || page.size() != 2
                    || !(page.getLast() instanceof List<?> names)) {
                throw link.notRedis();
            }
            cursor = page.getFirst().toString();
            count += names.size();
        } while (!cursor.equals("0"));
        return count;
    }

    private static List<Integer> databases(ServerInfo info, Pass trial) {
        return info.databases().keySet().stream()
                .filter(database -> trial.database(database) != Pass.LEFT_OUT)
                .toList();
    }

    private static long keys(ServerInfo info, Pass trial) {
        return databases(info, trial).stream()
                .mapToLong(database -> info.databases().getOrDefault(database, 0L))
                .sum();
    }
}
