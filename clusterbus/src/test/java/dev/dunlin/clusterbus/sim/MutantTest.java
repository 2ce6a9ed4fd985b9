// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.sim.Mutant.Edit;
import dev.dunlin.testkit.Repetition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Shows that the simulation of lossless mode can fail: each known mistake must lose an acknowledged write, show one with too few copies,
/// or let two nodes serve a slot.
class MutantTest {
    private static final int SEEDS_MAX = Integer.getInteger("mutant.seeds", 200);

    static List<Mutant> mutants() {
        var anyMember =
                new Edit(
                        "engine/state/RecordStore.java",
                        "&& mine.members().contains(core.asMember())",
                        "");
        var noCheck =
                new Edit("engine/lossless/Terms.java", "!newest.members().contains(me) ||", "");
        return List.of(
                Mutant.of("any replica may stand", anyMember, noCheck),
                Mutant.of(
                        "a member acknowledges an older term",
                        new Edit(
                                "sim/SimHost.java",
                                "deleteOldCopies(); write();",
                                "deleteOldCopies(); write(); cluster.nodes().stream().filter(other -> other != node && other.running()"
                                        + " && other.shard().equals(node.shard())).forEach(inSync::acknowledge);"),
                        new Edit("engine/CommitTracker.java", "&& term >= leadership.term()", "")),
                Mutant.of(
                        "the primary stops waiting before the drop is written",
                        new Edit(
                                "engine/lossless/InSyncViews.java",
                                "held.members().stream(),",
                                "")),
                Mutant.of(
                        "a replica joins before it has caught up",
                        new Edit(
                                "engine/lossless/InSyncSet.java",
                                "core.inSync.caughtUp().contains(candidate) &&",
                                "")),
                Mutant.of(
                        "a replica is waited for only after it has joined",
                        new Edit(
                                "engine/lossless/InSyncSet.java",
                                "core.inSync.caughtUp().contains(candidate) &&",
                                ""),
                        new Edit(
                                "engine/lossless/InSyncViews.java",
                                "pending.members().stream(), Stream.ofNullable(set.joining())",
                                "Stream.<Member>empty()")),
                Mutant.of(
                        "lost files keep the incarnation",
                        new Edit(
                                "sim/SimInSync.java",
                                "void loseFiles() { storedIncarnation = 0;",
                                "void loseFiles() {")),
                Mutant.of(
                        "a full sync keeps the incarnation",
                        new Edit(
                                "sim/SimInSync.java",
                                "void dataGoes() {",
                                "void dataGoes() {} void unused() {"),
                        new Edit(
                                "engine/CommitTracker.java",
                                "replica.needsFullSync = true; return false;",
                                "return true;")),
                Mutant.of(
                        "a keeper ignores its promise",
                        new Edit(
                                "engine/lossless/RecordWriter.java",
                                "if (theirs.promisedTerm() > term) {",
                                "if (proposal != null && (proposal.equals(theirs.record()) || !proposal.isNewerThan(theirs.record()))) { agreed.add(node); } else if (theirs.promisedTerm() > term) {")),
                Mutant.of(
                        "the winner does not write the record",
                        new Edit(
                                "engine/lossless/Terms.java",
                                "write(first.next(term, core.myself().id()));",
                                "written(first.next(term, core.myself().id()));")),
                Mutant.of(
                        "a keeper is replaced by a node without the record",
                        new Edit(
                                "engine/lossless/RecordWriter.java",
                                "quorums(asked).stream().allMatch(this::hasMajority)",
                                "quorums(asked).stream().allMatch(list -> hasMajority(list) || (proposal == null && list.stream().filter(id -> agreed.contains(id)"
                                        + " || core.table.find(id) == null || core.table.find(id).isFailed()).count() > 1))")),
                Mutant.of(
                        "keepers change in one step",
                        new Edit(
                                "engine/lossless/KeeperChoice.java",
                                "record.withKeepers(record.keepers(), better)",
                                "record.withKeepers(choose().size() == 3 ? choose() : better, List.of())")),
                Mutant.of(
                        "keys are deleted before the target owns them",
                        new Edit(
                                "model/ShardRecord.java",
                                "slots.union(slotsIn(SlotTransfer.Stage.PREPARED))",
                                "slots")),
                Mutant.of(
                        "the source aborts after it has given the slots away",
                        new Edit(
                                "engine/lossless/SlotTransfers.java",
                                "return taken ? replace(record, transfer, null, record.slots()) : record;",
                                "changesSeen = -1; return !taken && core.nowMs % 500 > 30 ? record"
                                        + " : replace(record, transfer, null, taken ? record.slots() : record.slots().union(transfer.slots()));")),
                Mutant.of(
                        "reads do not wait",
                        new Edit(
                                "sim/SimHost.java",
                                "if (node.slots().contains(slot)) { inSync.reply(slot);",
                                "if (node.slots().contains(slot)) { cluster.lossless.acknowledged(node, slot, data.of(slot));")),
                Mutant.of(
                        "a former primary ignores the fork",
                        new Edit(
                                "engine/InDoubtWrites.java",
                                "Math.min(fork, log.offset())",
                                "log.offset()")),
                Mutant.of(
                        "a new node may take a slot",
                        new Edit(
                                "engine/lossless/LosslessRefusals.java",
                                "|| takesLosslessSlots(command, core)",
                                ""),
                        new Edit("engine/state/RecordStore.java", "found.add(record);", "")),
                Mutant.of(
                        "a write is committed below min-copies",
                        new Edit(
                                "engine/CommitTracker.java",
                                "common = Math.min(common, inheritedOffset);",
                                "")),
                Mutant.of(
                        "the commit does not wait for the primary's disk",
                        new Edit(
                                "engine/CommitTracker.java",
                                "long common = storedOffset();",
                                "long common = leadership.awaited().isEmpty() ? storedOffset() : Long.MAX_VALUE;")),
                Mutant.of(
                        "a node that is left alone acknowledges from its memory",
                        new Edit(
                                "engine/CommitTracker.java",
                                "isAlone() ? Math.min(ownOffset, ownSyncedOffset) : ownOffset",
                                "ownOffset")),
                Mutant.of(
                        "a keeper answers before it has saved",
                        new Edit(
                                "engine/state/HeldMessages.java",
                                "|| message instanceof KeeperMessage",
                                "")),
                Mutant.of(
                        "the commit does not wait for a late member",
                        new Edit(
                                "engine/CommitTracker.java",
                                "if (replica.awaited) { common",
                                "if (replica.awaited && !replica.holdsUp) { common")),
                Mutant.of(
                        "a replica acknowledges what it has not synced",
                        new Edit(
                                "sim/SimInSync.java",
                                "long offset = durableOffset();",
                                "long offset = host.data.offset();")),
                Mutant.of(
                        "a new primary serves before its log is committed",
                        new Edit(
                                "engine/CommitTracker.java",
                                "ownOffset = NOTHING; committed = NOTHING;",
                                "ownOffset = NOTHING; committed = next == null ? NOTHING : logOffset;")));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void givenTheSources_whenAMutantIsApplied_thenItsEditsStillFit(Mutant mutant)
            throws IOException {
        for (Map.Entry<Path, String> source : mutant.sources().entrySet()) {
            assertThat(source.getValue()).isNotEqualTo(Files.readString(source.getKey()));
        }
    }

    @ParameterizedTest
    @MethodSource("mutants")
    @Tag(Repetition.TAG)
    void givenAMutant_whenSimulated_thenAnInvariantBreaks(Mutant mutant, @TempDir Path work)
            throws Exception {
        assertThat(mutant.firstLosingSeed(work, SEEDS_MAX))
                .as("first seed that loses a write")
                .isPositive();
    }
}
