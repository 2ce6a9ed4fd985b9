// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/// What the archiver's checks have found, and how far they are. It is in the index, so it outlasts a restart.
///
/// Damage never changes the bases and gaps of an index. So an object that is put back makes its times restorable again.
///
/// Pure.
///
/// @param damage in the order of the log
/// @param passBeganMs the Unix time at which the last pass over all data began; 0 before the first
/// @param nextSegment where that pass continues; [#IDLE] when it has ended
@JsonPropertyOrder({"passBeganMs", "nextSegment", "damage"})
record CheckState(List<Damage> damage, long passBeganMs, long nextSegment) {
    static final long IDLE = -1;
    static final CheckState NONE = new CheckState(List.of(), 0, IDLE);

    /// Each segment repeats the damage. Beyond this number for one kind, the oldest runs of segments become one.
    private static final int RUNS_MAX = 50;

    /// All damage of one kind in the segments from `first` to `last`, and in the bases that begin there.
    record Result(Damage.Kind kind, long first, long last, List<Damage> damage) {}

    /// {@return the state in which a result replaces what was known of its objects}
    CheckState with(Result result) {
        List<Damage> all = new ArrayList<>();
        for (Damage known : damage) {
            if (known.kind() == result.kind()) {
                known.within(0, result.first() - 1).ifPresent(all::add);
                known.within(result.last() + 1, Long.MAX_VALUE).ifPresent(all::add);
            } else {
                all.add(known);
            }
        }
        for (Damage found : result.damage()) {
            all.add(
                    damage.stream()
                            .filter(known -> known.covers(found))
                            .findAny()
                            .flatMap(known -> known.within(found.first(), found.last()))
                            .orElse(found));
        }
        return new CheckState(compacted(all), passBeganMs, nextSegment);
    }

    private static List<Damage> compacted(List<Damage> all) {
        Comparator<Damage> order = Comparator.comparingLong(Damage::first);
        List<Damage> kept = new ArrayList<>(all.stream().filter(each -> !each.isInLog()).toList());
        for (Damage.Kind kind : Damage.Kind.values()) {
            List<Damage> runs = new ArrayList<>();
            for (Damage run :
                    all.stream()
                            .filter(each -> each.isInLog() && each.kind() == kind)
                            .sorted(order)
                            .toList()) {
                boolean adjoins = !runs.isEmpty() && runs.getLast().last() + 1 >= run.first();
                runs.add(adjoins ? runs.removeLast().joined(run) : run);
                if (runs.size() > RUNS_MAX) {
                    runs.addFirst(runs.removeFirst().joined(runs.removeFirst()));
                }
            }
            kept.addAll(runs);
        }
        return kept.stream().sorted(order).toList();
    }

    /// {@return the state without the damage before a segment}
    CheckState from(long sequence) {
        return new CheckState(
                damage.stream()
                        .flatMap(each -> each.within(sequence, Long.MAX_VALUE).stream())
                        .toList(),
                passBeganMs,
                nextSegment);
    }

    CheckState withPass(long beganMs, long next) {
        return new CheckState(damage, beganMs, next);
    }

    boolean isDamaged(ArchiveIndex.Base base) {
        return damage.stream().anyMatch(each -> each.base().equals(base.name()));
    }

    /// {@return the first segment that a restore from this base cannot read}
    OptionalLong firstDamageAfter(ArchiveIndex.Base base) {
        return from(base.firstSegment()).damage.stream()
                .filter(Damage::isInLog)
                .mapToLong(Damage::first)
                .min();
    }
}
