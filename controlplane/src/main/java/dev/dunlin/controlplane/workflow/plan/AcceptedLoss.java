// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.text.Phrase;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What an operator gives up by starting a plan.
///
/// A plan keeps it as a warning, so that the record has the words that were confirmed, and 1.3.0 can read the journal.
public record AcceptedLoss(SlotSet slots, String text) {
    private static final Pattern WARNING =
            Pattern.compile(
                    "^slots ([-0-9 ]+): (.*(?:%s|%s|%s)\\b.*)"
                            .formatted(Phrase.IS_LOST, Phrase.ARE_LOST, Phrase.MAY_BE_LOST));

    public static List<AcceptedLoss> of(Plan plan) {
        Stream<AcceptedLoss> warned =
                plan.warnings().stream()
                        .flatMap(warning -> WARNING.matcher(warning).results())
                        .map(found ->
                                new AcceptedLoss(SlotSet.parse(found.group(1)), found.group(2)));
        // Only clusterctl reads the backup, so it adds the warning with its time itself.
        Stream<AcceptedLoss> replaced =
                plan.stepsOf(Step.HoldSlots.class).stream()
                        .filter(hold -> !hold.slots().isEmpty())
                        .map(AcceptedLoss::ofBackup);
        return Stream.concat(warned, replaced).toList();
    }

    private static AcceptedLoss ofBackup(Step.HoldSlots hold) {
        Long keys = hold.lastKeys();
        return new AcceptedLoss(
                hold.slots(),
                "their keys come from a backup or an archive"
                        + (hold.backupMs() <= 0
                                ? ""
                                : " that has the writes up to "
                                        + Instant.ofEpochMilli(hold.backupMs())
                                                .truncatedTo(ChronoUnit.SECONDS))
                        + ", and any writes that it lacks are lost"
                        + (keys == null
                                ? ""
                                : ". They had "
                                        + keys
                                        + (keys == 1 ? " key" : " keys")
                                        + " when they were last served"));
    }
}
