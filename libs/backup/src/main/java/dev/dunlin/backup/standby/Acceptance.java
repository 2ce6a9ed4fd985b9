// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.SlotSet;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Which writes of a standby an operator has given up. It is always those up to a time, so an option that stays covers no later loss.
///
/// `--accept-source` names no time. It means the time of the standby's newest write when the option was first given. The standby stores
/// that time for as long as its followers have the option. Pure.
///
/// @param untilMs a Unix time of the source; -1 if nothing is given up
/// @param storedMs the time that `--accept-source` means; -1 without that option
/// @param standby where the standby is, as the follower sees it
record Acceptance(long untilMs, long storedMs, PairRules.Side standby) {
    static final Acceptance NONE = new Acceptance(-1, -1, PairRules.Side.OWN);

    private static final String FIELD = "accepted";

    /// {@return what the options of a follower in the standby's region mean}
    static Acceptance of(StandbyFollower.Options options, PrimaryReports standby)
            throws BackupException {
        long storedMs =
                options.acceptsSource()
                        ? stored(standby).orElse(standby.rules().newestTimeMs(SlotSet.ALL))
                        : -1;
        return new Acceptance(
                Math.max(storedMs, options.acceptsUntilMs()), storedMs, PairRules.Side.OWN);
    }

    /// {@return that of a follower in the other region} It gives up nothing, and leaves the stored time as it is.
    static Acceptance ofRemote(PrimaryReports standby) {
        return new Acceptance(-1, stored(standby).orElse(-1), PairRules.Side.OTHER);
    }

    private static OptionalLong stored(PrimaryReports standby) {
        return standby.owners().stream()
                .flatMap(shard -> shard.feed().position().parts().stream())
                .flatMap(part -> Stream.of(part.cursor().split("[&;]", -1)))
                .filter(field -> field.matches(FIELD + "=\\d{1,18}"))
                .mapToLong(field -> Fields.parse(field).number(FIELD))
                .min();
    }

    /// {@return whether slots may be replaced that have no write after this time}
    boolean covers(long newestWriteMs) {
        return newestWriteMs <= untilMs;
    }

    /// {@return the text of cursors, with the time that must be stored}
    String addTo(String cursors) {
        return storedMs < 0 ? cursors : cursors + ";" + new Fields().add(FIELD, storedMs).encode();
    }

    /// {@return the ways on for stopped slots whose newest write has this time, in one line}
    Advice advice(String slots, long newestWriteMs) {
        Commands next = commands(slots, newestWriteMs);
        return Advice.of(
                "save the standby: ",
                next.save,
                "; add the keys that an active source lacks: ",
                next.add,
                "; to give up the rest and follow again: ",
                next.follow,
                "; or stop the writers, then ",
                next.promote);
    }

    /// {@return the same, with each command on a line of its own and what it loses}
    Advice steps(String slots, long newestWriteMs) {
        Commands next = commands(slots, newestWriteMs);
        return Advice.of(
                "to bring the keys back, run these three commands on one machine.\n1. Save the standby:\n     ",
                next.save,
                "\n2. Add the keys that the source lacks. Clients may keep writing. Keys that they have deleted since come back."
                        + "\n   A key that the source has keeps its value, so the standby's value of it is then only in the backup.\n     ",
                next.add,
                "\n3. Copy these slots from the source again. You may stop this when they are copied, if another follower runs.\n     ",
                next.follow,
                "\nOr stop the writers and use the standby, which lacks the source's later writes to these slots:\n     ",
                next.promote);
    }

    private record Commands(Advice save, Advice add, Advice follow, Advice promote) {}

    /// The directory is named after the loss, so that the restore finds no other backup there.
    private Commands commands(String slots, long newestWriteMs) {
        Instant time = Instant.ofEpochMilli(newestWriteMs);
        String directory = "standby-" + time.toString().replaceAll("[-:]", "");
        return new Commands(
                standby.runs(clusterctl("backup", directory)),
                standby.opposite()
                        .runs(
                                clusterctl(
                                        "restore",
                                        directory,
                                        "--only-missing",
                                        "--slots",
                                        slots.replace(' ', ','))),
                standby.runs(
                        clusterctl("standby follow --from HOST:PORT --accept-source-until", time)),
                standby.runs(clusterctl("standby promote")));
    }
}
