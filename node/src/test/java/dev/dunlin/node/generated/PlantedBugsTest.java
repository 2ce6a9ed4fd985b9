// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.generated.Violation.Kind;
import dev.dunlin.node.testkit.CheckedNodes;
import dev.dunlin.node.type.TypeSample;
import dev.dunlin.store.keyspace.ValueType;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.testkit.ExpectedErrors;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each check of [GeneratedCommandsTest] finds a bug that is planted for it.
@CheckedNodes
class PlantedBugsTest {
    private static final Step SET = send("set KEY p");
    private static final Step CHANGE_PRIMARY = new Step.Plant(shard -> changeUnseen(shard.primary));
    private static final Step CHANGE_REPLICA =
            new Step.Plant(shard -> {
                shard.awaitReplica();
                changeUnseen(shard.replica);
            });

    @TempDir private Path directory;
    @AutoClose private Runner runner;

    @BeforeEach
    void start() {
        runner = new Runner(directory);
    }

    @Test
    void givenAWriteToABystander_whenChecked_thenItIsFound() {
        Step string =
                new Step.Bystander(
                        TypeSample.ALL.stream()
                                .map(TypeSample::type)
                                .toList()
                                .indexOf(ValueType.STRING));
        assertFound(Kind.BYSTANDER, string, CHANGE_PRIMARY);
        assertFound(Kind.BYSTANDER, string, send("del " + Bystanders.PREFIX + 0));
    }

    @Test
    void givenAReadOutsideABlock_whenItHappens_thenItIsFound() {
        assertFound(
                Kind.INTERNAL_ERROR,
                SET,
                new Step.Plant(shard ->
                        shard.primary.onLoop(ctx ->
                                Memory.getByte(
                                        ctx.entry(ctx.keyspace().database(0).random(new Random(1)))
                                                - 1))));
    }

    @Test
    void givenABlockThatIsNotFreed_whenChecked_thenItIsFound() {
        assertFound(
                Kind.LEAK,
                new Step.Plant(shard ->
                        shard.replica.onLoop(ctx -> ctx.keyspace().allocator().allocate(8))));
    }

    @Test
    void givenAChangeThatIsNotLogged_whenChecked_thenEachCopyShowsIt() {
        assertFound(Kind.REPLICA, SET, CHANGE_REPLICA);
        assertFound(Kind.AOF_REPLAY, SET, CHANGE_PRIMARY, CHANGE_REPLICA);
        assertFound(
                Kind.SNAPSHOT, SET, new Step.Snapshot(0), CHANGE_PRIMARY, new Step.Snapshot(100));
        assertFound(Kind.MIGRATION, SET, Step.Migrate.ATOMIC_COPIED, CHANGE_PRIMARY);
    }

    @Test
    @ExpectedErrors("")
    void givenASetWithAMemberTwice_whenItIsSavedAndLoaded_thenItIsFound() {
        Step set = send("sadd KEY p q");
        assertFound(Kind.DUMP_AND_RESTORE, set, CHANGE_PRIMARY, Step.Compare.DUMP_AND_RESTORE);
        assertFound(Kind.RELOAD, set, CHANGE_PRIMARY, Step.Compare.RELOAD);
    }

    @Test
    @ExpectedErrors("")
    void givenAReplicaThatRepairsItself_whenChecked_thenItIsFound() {
        Step loseKeys =
                new Step.Plant(shard -> {
                    shard.awaitReplica();
                    shard.replica.onLoop(ctx -> {
                        ctx.keyspace().clear();
                        return true;
                    });
                });
        assertFound(Kind.INTERNAL_ERROR, send("rpush KEY a"), loseKeys, send("lset KEY 0 b"));
    }

    @Test
    void givenAFullSyncWithoutAnError_whenChecked_thenItIsFound() {
        assertFound(
                Kind.REPLICA,
                new Step.Plant(shard -> new Shard(shard.primary, shard.replica).beginFullSync()));
    }

    @Test
    @ExpectedErrors("")
    void givenABrokenInvariant_whenChecked_thenItIsFound() {
        assertFound(Kind.INTERNAL_ERROR, send("debug panic"));
    }

    @Test
    void givenACommandWithoutAReply_whenChecked_thenItIsFound() {
        assertFound(
                Kind.HANG,
                new Step.Plant(shard -> {
                    shard.primary.admin.timeout(1);
                    shard.primary.admin.require("BLPOP none 0");
                }));
    }

    @Test
    void givenALongSeriesThatFails_whenShrunk_thenOnlyItsCauseIsLeft() {
        List<Step> steps = new ArrayList<>(SeriesGenerator.of(1).steps());
        steps.add(
                200,
                new Step.Send(
                        Step.Via.MULTI,
                        List.of(List.of("get", "k"), List.of("sadd", "k", "a", "b u g", "c")),
                        70));
        Function<Series, Optional<Runner.Failure>> run =
                series ->
                        Optional.of(series)
                                .filter(_ ->
                                        series.steps().stream()
                                                .anyMatch(step ->
                                                        step instanceof Step.Send send
                                                                && send.times() > 1
                                                                && send.commands().stream()
                                                                        .anyMatch(words ->
                                                                                words.contains(
                                                                                        "b u g"))))
                                .map(_ -> new Runner.Failure(series, new Violation(Kind.LEAK, "")));

        Runner.Failure shrunk =
                Shrinker.shrink(run.apply(new Series(true, steps)).orElseThrow(), run, () -> true);

        assertThat(shrunk.series().text()).isEqualTo("# PLAIN, 2 times:\n  sadd k 'b u g'\n");
    }

    private void assertFound(Kind kind, Step... steps) {
        Violation found =
                runner.run(new Series(kind == Kind.MIGRATION, List.of(steps)))
                        .orElseThrow()
                        .violation();
        assertThat(found.kind()).as(found.getMessage()).isEqualTo(kind);
    }

    private static Step send(String line) {
        return Step.Send.of(List.of(line.replace("KEY", Keys.TAG).split(" ", -1)));
    }

    /// Turns each `p` of all values into `q`, as a write through a wrong address would.
    private static void changeUnseen(Server server) {
        server.onLoop(ctx -> {
            ctx.keyspace()
                    .database(0)
                    .forEach(ref -> {
                        long entry = ctx.entry(ref);
                        for (int i = 0; i < Entry.valueBytes(entry); i++) {
                            if (Memory.getByte(Entry.value(entry) + i) == 'p') {
                                Memory.fill(Entry.value(entry) + i, 1, (byte) 'q');
                            }
                        }
                    });
            return true;
        });
    }
}
