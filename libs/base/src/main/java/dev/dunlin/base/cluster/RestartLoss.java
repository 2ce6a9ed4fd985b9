// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A primary has restarted with files that lack some of its writes, and its shard has gone on without them (ADR 72).
///
/// @param restartMs the Unix time of that start
/// @param slots those that are neither restored nor given up
/// @param filesMs the Unix time up to which the files had the writes; 0 if they had none
/// @param keysBefore the number of keys that the node last recorded, at `countedMs`
/// @param expected whether its settings lose such writes at every crash
/// @param copies the backups and archives that the node knew of at that start
/// @param keptKeys after a load of the missing keys: how many keys kept their values, which may differ from the copy's; else 0

public record RestartLoss(
        long restartMs,
        SlotSet slots,
        long filesMs,
        long keysBefore,
        long countedMs,
        long keysLoaded,
        boolean expected,
        List<KnownCopy> copies,
        long keptKeys,
        Kind kind) {

    /// Which node has gone on with older data.
    public enum Kind {
        /// The node itself.
        KEPT_SLOTS,
        /// A replica has taken over. Its data was newer than the files, but its time is not known.
        FAILED_OVER,
        /// Another node of a lossless shard, while this one has the committed writes. `restartMs` is the time of this node's data.
        OLDER_PRIMARY
    }

    /// INFO has one field for each loss: this text and a number.
    public static final String FIELD_PREFIX = "restart_loss_";

    private static final Pattern FIELD = Pattern.compile(FIELD_PREFIX + "\\d{1,9}");

    public RestartLoss {
        copies = List.copyOf(copies);
    }

    /// {@return the losses that a node's INFO reports, the latest first}
    public static List<RestartLoss> of(Map<String, String> info) {
        return info.entrySet().stream()
                .filter(field -> FIELD.matcher(field.getKey()).matches())
                .flatMap(field -> parse(field.getValue().strip()).stream())
                .sorted(Comparator.comparingLong(RestartLoss::restartMs).reversed())
                .toList();
    }

    /// {@return empty unless it is a text of [#encode]}
    public static Optional<RestartLoss> parse(String text) {
        try {
            Fields fields = Fields.parse(text);
            return Optional.of(
                    new RestartLoss(
                            fields.number("restart"),
                            fields.slots("slots"),
                            fields.number("files"),
                            fields.number("keys-before"),
                            fields.number("counted"),
                            fields.number("keys-loaded"),
                            fields.flag("expected"),
                            fields.all("copy", copy -> URLDecoder.decode(copy, UTF_8)).stream()
                                    .flatMap(copy -> KnownCopy.parse(copy).stream())
                                    .toList(),
                            fields.number("kept"),
                            kindOf(fields)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static Kind kindOf(Fields fields) {
        if (fields.optional("older-primary").isPresent()) {
            return Kind.OLDER_PRIMARY;
        }
        return fields.optional("failed-over").filter(Boolean::parseBoolean).isPresent()
                ? Kind.FAILED_OVER
                : Kind.KEPT_SLOTS;
    }

    public String encode() {
        return new Fields()
                .add("restart", restartMs)
                .add("slots", slots)
                .add("files", filesMs)
                .add("keys-before", keysBefore)
                .add("counted", countedMs)
                .add("keys-loaded", keysLoaded)
                .add("expected", expected)
                .add("kept", keptKeys)
                .add("failed-over", kind == Kind.FAILED_OVER)
                .addAll("older-primary", kind == Kind.OLDER_PRIMARY ? List.of(true) : List.of())
                .addAll("copy", copies, copy -> URLEncoder.encode(copy.encode(), UTF_8))
                .encode();
    }

    public RestartLoss withSlots(SlotSet other) {
        return with(other, copies, keptKeys);
    }

    RestartLoss afterFailover() {
        return with(slots, copies, keptKeys, Kind.FAILED_OVER);
    }

    private RestartLoss with(SlotSet left, List<KnownCopy> sources, long kept) {
        return with(left, sources, kept, kind);
    }

    private RestartLoss with(SlotSet left, List<KnownCopy> sources, long kept, Kind how) {
        return new RestartLoss(
                restartMs,
                left,
                filesMs,
                keysBefore,
                countedMs,
                keysLoaded,
                expected,
                sources,
                kept,
                how);
    }

    /// {@return what is left after a load of these slots} It has no slots if nothing is left.
    ///
    /// @param copyMs the Unix time up to which the source has the writes
    /// @param kept how many keys of the source were not written, because the target had them
    public RestartLoss afterLoad(SlotSet loaded, long copyMs, long kept) {
        if (!mayBeIn(copyMs)) {
            return this;
        }
        boolean whole = loaded.containsAll(slots);
        List<KnownCopy> newer = backups().filter(backup -> backup.timeMs() > copyMs).toList();
        if (!newer.isEmpty()) {
            // The source may have been an archive that seemed to go further.
            return whole ? with(slots, newer, keptKeys) : this;
        }
        if (kept > 0) {
            return whole ? with(slots, copies, kept) : this;
        }
        return withSlots(slots.minus(loaded));
    }

    /// {@return the backups that may have some of the lost writes}
    public Stream<KnownCopy> backups() {
        return copies.stream()
                .filter(copy -> copy.kind() == KnownCopy.Kind.BACKUP)
                .filter(copy -> mayBeIn(copy.timeMs()) && copy.keysIn(slots) != 0);
    }

    /// {@return the archives} How far their logs go is not known.
    public Stream<KnownCopy> archives() {
        return copies.stream().filter(copy -> copy.kind() == KnownCopy.Kind.ARCHIVE);
    }

    /// {@return whether it is that of a cache, of which no copy is known}
    public boolean isRoutine() {
        return expected && backups().findAny().isEmpty() && archives().findAny().isEmpty();
    }

    /// {@return whether a copy with the writes up to this Unix time may have some of the lost ones}
    public boolean mayBeIn(long copyMs) {
        return copyMs > filesMs && copyMs <= restartMs;
    }

    /// {@return what has happened, as a sentence without its subject}
    public String text() {
        if (kind == Kind.OLDER_PRIMARY) {
            return "had committed writes of the slots "
                    + slots
                    + " that their primary lacks, as after a start from an old copy of a directory. It had "
                    + keys(keysBefore)
                    + " at "
                    + time(countedMs);
        }
        return "restarted at "
                + time(restartMs)
                + (filesMs == 0
                        ? " without its data"
                        : " with files that end at "
                                + time(filesMs)
                                + " ("
                                + keys(keysLoaded)
                                + ")")
                + (kind == Kind.FAILED_OVER
                        ? ", and a replica that also lacked its last writes took over the slots "
                        : ", and kept the slots ")
                + slots
                + ". It had "
                + keys(keysBefore)
                + " at "
                + time(countedMs);
    }

    private static String keys(long count) {
        return count + (count == 1 ? " key" : " keys");
    }

    private static Instant time(long unixMs) {
        return Instant.ofEpochMilli(unixMs).truncatedTo(ChronoUnit.SECONDS);
    }
}
