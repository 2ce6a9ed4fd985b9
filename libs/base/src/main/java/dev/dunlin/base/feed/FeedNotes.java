// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.SlotOrigin;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;
import java.util.stream.Stream;

/// What is stored with a feed about other copies of its data. Release 1.3.0 drops the parts that it does not know.
///
/// @param recovered what a recovery has loaded into slots of this shard from an archive or a backup, the newest first
/// @param claim the run of a switchover that alone may promote from the shard's generation; empty if there is none
/// @param breaks the newest first
public record FeedNotes(
        FollowerNote standby,
        List<SlotOrigin> recovered,
        Partner partner,
        PartnerAnswer answer,
        String claim,
        List<SlotBreak> breaks,
        Arrivals arrivals) {
    static final FeedNotes NONE =
            new FeedNotes(
                    FollowerNote.NONE,
                    List.of(),
                    Partner.UNKNOWN,
                    PartnerAnswer.NOT_ASKED,
                    "",
                    List.of(),
                    Arrivals.NONE);

    /// Without its entry, a standby asks before it copies the slots.
    public static final int RECOVERED_MAX = 16;

    public FeedNotes withStandby(FollowerNote next) {
        return new FeedNotes(next, recovered, partner, answer, claim, breaks, arrivals);
    }

    public FeedNotes naming(Partner named) {
        return new FeedNotes(
                standby, recovered, partner.merge(named), answer, claim, breaks, arrivals);
    }

    public FeedNotes answered(PartnerAnswer next) {
        return new FeedNotes(
                standby, recovered, partner, answer.then(next), claim, breaks, arrivals);
    }

    /// The first claim stays until the role changes.
    public FeedNotes claimedBy(String run) {
        return new FeedNotes(
                standby,
                recovered,
                partner,
                answer,
                claim.isEmpty() ? run : claim,
                breaks,
                arrivals);
    }

    FeedNotes withBreak(SlotBreak next) {
        return next.slots().isEmpty()
                ? this
                : new FeedNotes(
                        standby, recovered, partner, answer, claim, next.before(breaks), arrivals);
    }

    FeedNotes with(Arrivals next) {
        return new FeedNotes(standby, recovered, partner, answer, claim, breaks, next);
    }

    /// {@return what stays valid when the role changes} The partner does so within its pair.
    FeedNotes after(Pairing before, Pairing next) {
        return next.equals(before)
                ? this
                : new FeedNotes(
                        FollowerNote.NONE,
                        recovered,
                        next.id().equals(before.id()) ? partner : Partner.UNKNOWN,
                        next.equals(Pairing.NONE) ? PartnerAnswer.ENDED : PartnerAnswer.NOT_ASKED,
                        "",
                        breaks,
                        arrivals);
    }

    /// {@return the notes after a recovery has loaded these copies}
    public FeedNotes recovering(List<SlotOrigin> origins) {
        SlotSet slots =
                origins.stream().map(SlotOrigin::slots).reduce(SlotSet.EMPTY, SlotSet::union);
        return new FeedNotes(
                standby,
                Stream.concat(
                                origins.stream(),
                                recovered.stream().map(old -> old.within(slots.complement())))
                        .filter(origin -> !origin.slots().isEmpty())
                        .limit(RECOVERED_MAX)
                        .toList(),
                partner,
                answer,
                claim,
                breaks,
                arrivals);
    }

    static FeedNotes of(Fields fields) {
        return new FeedNotes(
                fields.all("standby", FeedNotes::parseStandby).stream()
                        .findAny()
                        .orElse(FollowerNote.NONE),
                fields.all("recovered", SlotOrigin::parse),
                fields.optional("partner").map(Partner::parse).orElse(Partner.UNKNOWN),
                fields.optional("answer")
                        .flatMap(PartnerAnswer::parse)
                        .orElse(PartnerAnswer.NOT_ASKED),
                fields.optional("claim").orElse(""),
                fields.all("break", SlotBreak::parse),
                Arrivals.of(fields));
    }

    private static FollowerNote parseStandby(String text) {
        String[] parts = Fields.split(text, ",", 2);
        return new FollowerNote(FollowerNote.decode(parts[1]), Long.parseLong(parts[0]));
    }

    Fields addTo(Fields fields) {
        if (!standby.equals(FollowerNote.NONE)) {
            fields.add("standby", standby.untilMs() + "," + FollowerNote.encode(standby.place()));
        }
        if (partner.isKnown()) {
            fields.add("partner", partner.encode());
        }
        if (answer != PartnerAnswer.NOT_ASKED) {
            fields.add("answer", answer.encode());
        }
        if (!claim.isEmpty()) {
            fields.add("claim", claim);
        }
        return arrivals.addTo(
                fields.addAll("recovered", recovered, SlotOrigin::encode)
                        .addAll("break", breaks, SlotBreak::encode));
    }
}
