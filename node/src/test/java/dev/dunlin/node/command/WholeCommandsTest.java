// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.server.Families;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The log holds whole data commands: wherever it ends, it gives the state before or after a command ([LogCuts]).
class WholeCommandsTest {
    private static final int COMMANDS = Repetition.of("log.commands", 40, 600);

    @Test
    void givenEveryRowOfTheTable_whenItsLogIsCutAtEachRecord_thenItIsAppliedWholeOrNotAtAll() {
        List<Command> rows = new CommandTable(Families.all()).allRows();
        try (var cuts = new LogCuts(false)) {
            WriteCases.run(cuts);
            List<String> writes = new ArrayList<>(cuts.logged());
            for (Command row : rows) {
                if (!row.isLogged() && !WriteCases.NEED_A_NODE.contains(row.name())) {
                    WriteCases.runOnEachType(cuts, row);
                }
            }

            assertThat(rows.stream().filter(Command::isLogged).map(Command::name))
                    .as("data commands without a case in WriteCases that logs something")
                    .filteredOn(name -> !writes.contains(name))
                    .containsExactlyInAnyOrderElementsOf(WriteCases.NOT_LOGGED_HERE);
        }
    }

    @Test
    void givenSlotsWithKeys_whenTheyAreDeleted_thenTheLogHasThatWhole() {
        try (var cuts = new LogCuts(true)) {
            cuts.run(List.of("MSET", "{bar}1", "1", "{bar}2", "2"));
            cuts.run(List.of("CLUSTER", "FLUSHSLOT", "5061"));
            cuts.run(List.of("MSET", "{bar}1", "1", "{bar}2", "2"));
            cuts.runAsPrimary(List.of("TRIMSLOTS", "RANGES", "1", "5000", "6000"));

            assertThat(cuts.logged()).contains("cluster|flushslot", "trimslots");
        }
    }

    @Test
    void
            givenRandomCommandsAndExpiry_whenTheLogIsCutAtEachRecord_thenEachIsAppliedWholeOrNotAtAll() {
        List<Family> families =
                Stream.concat(
                                Stream.of(CommandGenerator.values())
                                        .filter(family -> family != CommandGenerator.SERVER)
                                        .<Family>map(family -> family),
                                Stream.of(LaterCommands.values())
                                        .<Family>map(family -> family::any))
                        .toList();
        var random = new Random(Seeds.LONG_RUN);
        for (Family family : families) {
            try (var cuts = new LogCuts(false)) {
                for (int i = 0; i < COMMANDS; i++) {
                    cuts.pass(random.nextInt(40) == 0 ? random.nextLong(30_000_000_000L) : 1);
                    cuts.run(family.next(random));
                }
            } catch (AssertionError e) {
                throw new AssertionError("-Dseed=" + Seeds.LONG_RUN + ": " + e.getMessage(), e);
            }
        }
    }

    @Test
    void givenQueriesAndDumpsBetweenAdditions_whenATDigestIsReplicated_thenBothAreEqual() {
        var random = new Random(Seeds.LONG_RUN);
        try (var cuts = new LogCuts(false)) {
            cuts.run(List.of("TDIGEST.CREATE", "t", "COMPRESSION", "10"));
            for (int i = 0; i < 200; i++) {
                cuts.run(List.of("TDIGEST.ADD", "t", "" + random.nextGaussian()));
                switch (random.nextInt(8)) {
                    case 0 -> cuts.run(List.of("TDIGEST.CDF", "t", "0"));
                    case 1 -> cuts.run(List.of("DUMP", "t"));
                    case 2 -> cuts.readOnReplica(List.of("TDIGEST.QUANTILE", "t", "0.5"));
                    default -> {}
                }
            }
        }
    }
}
