// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import dev.dunlin.backup.feed.ClusterReport;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.Fields;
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
    static Acceptance of(StandbyFollower.Options options, ClusterReport standby)
            throws BackupException {
        long storedMs =
                options.acceptsSource()
                        ? stored(standby).orElse(standby.rules().newestTimeMs(SlotSet.ALL))
                        : -1;
        return new Acceptance(
                Math.max(storedMs, options.acceptsUntilMs()), storedMs, PairRules.Side.OWN);
    }

    /// {@return that of a follower in the other region} It gives up nothing, and leaves the stored time as it is.
    static Acceptance ofRemote(ClusterReport standby) {
        return new Acceptance(-1, stored(standby).orElse(-1), PairRules.Side.OTHER);
    }

    private static OptionalLong stored(ClusterReport standby) {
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

    /// {@return the ways on for stopped slots whose newest write has this time} The restore is safe while clients write to the source.
    String advice(String slots, long newestWriteMs) {
        String atStandby = standby == PairRules.Side.OWN ? "" : " --seed OTHER";
        String atSource = standby == PairRules.Side.OWN ? " --seed OTHER" : "";
        return "save the standby: clusterctl backup PLACE"
                + atStandby
                + "; add its keys to an active source: clusterctl restore PLACE --only-missing --slots "
                + slots.replace(' ', ',')
                + atSource
                + "; or stop the writers, then clusterctl standby promote"
                + atStandby
                + "; to give it up, run clusterctl standby follow"
                + atStandby
                + " --from HOST:PORT --accept-source-until "
                + Instant.ofEpochMilli(newestWriteMs);
    }
}
