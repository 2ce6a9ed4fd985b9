// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.run.RunContext;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/// What happens in a year, in its order. After each event, both followers must make progress by themselves.
///
/// Thread: the runner's.
final class YearEvents {
    /// The store, and the ways to look at it.
    record Archive(S3Server server, StoreProxy proxy, StoredObjects stored, Restores restores) {}

    private final RunContext run;
    private final Regions regions;
    private final Archive archive;
    private final StopMonitor ofArchive;
    private final StopMonitor ofStandby;
    private final Findings findings;

    YearEvents(
            RunContext run,
            Regions regions,
            Archive archive,
            StopMonitor ofArchive,
            StopMonitor ofStandby,
            Findings findings) {
        this.run = run;
        this.regions = regions;
        this.archive = archive;
        this.ofArchive = ofArchive;
        this.ofStandby = ofStandby;
        this.findings = findings;
    }

    /// The archive still has the last quarter at the end, so that has a scaling, a failover and a lost object.
    List<Runnable> all() {
        var east = new RegionMaintenance(regions, regions.east);
        var west = new RegionMaintenance(regions, regions.west);
        return List.of(
                this::renewAll,
                () -> play(west.restartEach()),
                () -> restoreAfter(() -> play(east.restartEach())),
                () -> restoreAfter(() -> play(east.scaleOut())),
                () -> play(regions.link.cut(true), ofStandby::awaitCheckedStop),
                () -> play(west.scaleOut()),
                this::renewAll,
                () ->
                        restoreAfter(
                                () -> play(archive.proxy().outage(), ofArchive::awaitCheckedStop)),
                () -> play(west.killPrimary()),
                () -> restoreAfter(() -> play(east.restartAll())),
                this::deleteBaseObject,
                () -> play(west.scaleIn()),
                this::renewAll,
                () -> play(east.scaleIn()),
                this::deleteLogObject,
                () -> play(west.restartAll()),
                () -> play(east.killPrimary()));
    }

    private void play(Fault fault) {
        play(fault, () -> {});
    }

    private void play(Fault fault, Runnable hold) {
        findings.note(fault.name() + ": " + fault.detail());
        run.nemesis().inject(fault);
        hold.run();
        run.nemesis().heal(fault);
        regions.both().forEach(Regions.Region::awaitRecovery);
        // Writes that were under way during the event must not count as progress.
        long afterMs = System.currentTimeMillis() + 2000;
        ofArchive.awaitProgress(afterMs);
        ofStandby.awaitProgress(afterMs);
    }

    private void renewAll() {
        renew("passwords", Renewals::password);
        renew("certificates", Renewals::certificate);
        renew("ca", Renewals::authority);
        play(
                Fault.operation(
                        "renew-store-credentials",
                        "-",
                        "a new access key",
                        archive.server()::renewCredentials));
    }

    private void renew(String what, Consumer<Renewals> step) {
        play(
                Fault.operation(
                        "renew-" + what,
                        "-",
                        "in both regions",
                        () -> regions.both().stream().map(Renewals::new).forEach(step)));
    }

    /// Restores a time since the start of an event, because retention will have dropped those at the end.
    private void restoreAfter(Runnable event) {
        long beganMs = System.currentTimeMillis();
        event.run();
        long endedMs = System.currentTimeMillis();
        // Even the shortest retention keeps the last minute while the restore starts.
        OfferedTimes offered =
                archive.restores()
                        .awaitReaching(endedMs)
                        .within(Math.max(beganMs, endedMs - 60_000), Long.MAX_VALUE);
        archive.restores().check(offered.draw(run.random()), offered);
    }

    private void deleteBaseObject() {
        delete(archive.stored().bases().getLast() + "/shard-0.rdb");
    }

    private void deleteLogObject() {
        delete(archive.stored().log().getLast().path());
    }

    /// The newest time has needed the object. If it is still offered, it must restore in another way.
    private void delete(String path) {
        long timeMs = archive.stored().log().getLast().untilMs() - 1;
        play(Fault.operation("delete-object", "-", path, () -> archive.server().delete(path)));
        OfferedTimes offered = archive.restores().list();
        if (offered.contains(timeMs)) {
            archive.restores().check(timeMs, offered);
        } else {
            findings.note("the archive no longer offers " + Instant.ofEpochMilli(timeMs));
        }
    }
}
