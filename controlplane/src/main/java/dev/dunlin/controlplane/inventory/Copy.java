// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.inventory;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.ShellWords;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One copy of some slots.
///
/// @param place the address of a node or of the standby, or a directory or S3 URL; empty if it is not known
/// @param name that of a copy that was set aside; otherwise empty
/// @param timeMs the Unix time up to which it has the writes; 0 or less if that is not known
/// @param keys -1 if it is not known
/// @param coverage known only for a lost node that answers, and for a copy that was set aside
public record Copy(
        SlotSet slots,
        Kind kind,
        State state,
        String place,
        String name,
        long timeMs,
        long keys,
        Coverage coverage) {
    Copy(SlotSet slots, Kind kind, State state, String place, String name, long timeMs, long keys) {
        this(slots, kind, state, place, name, timeMs, keys, new Coverage.Unknown());
    }

    public enum Kind {
        /// No copy, but what the primary had when it last served.
        LAST_SIZE,
        NODE,
        LOST_NODE,
        SET_ASIDE,
        BACKUP,
        ARCHIVE,
        STANDBY
    }

    public enum State {
        READABLE,
        /// A node that has only what it has loaded from its files.
        RESTARTED,
        LOADING,
        /// Nothing listens at its address, or another node does.
        DOWN,
        /// It does not answer, and may still run.
        UNREACHABLE
    }

    public boolean isReadable() {
        return kind != Kind.LAST_SIZE && (state == State.READABLE || state == State.RESTARTED);
    }

    /// {@return whether it is files that were set aside as damaged} The name of a copy has its reason.
    public boolean isDamaged() {
        return name.startsWith(SetAsideCopy.DAMAGED + "-")
                || name.endsWith("." + SetAsideCopy.DAMAGED);
    }

    /// {@return whether `recover --from` can load it}
    public boolean isLoadable() {
        return kind == Kind.BACKUP || kind == Kind.ARCHIVE;
    }

    /// {@return that it is newer than the data of a recovery, and how to use it}
    public Advice newerCopyAdvice() {
        return Advice.of(
                text() + " is newer: ",
                switch (kind) {
                    case BACKUP, ARCHIVE -> "load it with --from " + ShellWords.quoted(place);
                    case STANDBY ->
                            Advice.of(
                                    "promote it, or save it with ",
                                    clusterctl(
                                            "backup PLACE --seed",
                                            (place.isEmpty() ? "HOST:PORT" : place)),
                                    " and recover --from PLACE");
                    case LAST_SIZE, NODE, LOST_NODE, SET_ASIDE ->
                            Advice.of(
                                    "add its keys afterwards with ",
                                    clusterctl(
                                            "set-aside merge",
                                            Stream.of(place, name)
                                                    .filter(word -> !word.isEmpty())
                                                    .toArray()));
                });
    }

    /// {@return it in words, for a finding or a warning}
    public String text() {
        String what =
                switch (kind) {
                    case LAST_SIZE, NODE, LOST_NODE -> place;
                    case SET_ASIDE -> "the copy " + name + " on " + place;
                    case BACKUP -> "the backup in " + place;
                    case ARCHIVE -> "the archive in " + place;
                    case STANDBY -> "the standby" + (place.isEmpty() ? "" : " at " + place);
                };
        String size =
                Stream.of(
                                keys < 0 ? "" : keys + (keys == 1 ? " key" : " keys"),
                                timeMs <= 0
                                        ? ""
                                        : "writes up to "
                                                + Instant.ofEpochMilli(timeMs)
                                                        .truncatedTo(ChronoUnit.SECONDS))
                        .filter(part -> !part.isEmpty())
                        .collect(Collectors.joining(", "));
        return size.isEmpty() ? what : what + " (" + size + ")";
    }
}
