// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Repetition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Untidy disasters in simulation. The advice, the plans, the steps, the journal, and the rules of restart losses and of retention are
/// the real ones. The rest of the nodes is a model.
class UntidyDrillTest {
    private static final int DRILLS = Integer.getInteger("drills", Repetition.of(200, 1000));
    private static final long FIRST = Long.getLong("drill", 1);

    @TempDir Path temp;

    private UntidyDrill drill(long seed, DrillCluster.Bug bug) throws IOException {
        return new UntidyDrill(Files.createDirectory(temp.resolve("drill-" + seed)), seed, bug);
    }

    @Test
    void givenUntidyDisasters_whenTheAdviceIsFollowed_thenEveryWriteIsServedOrInANamedCopy()
            throws Exception {
        List<String> failures = new ArrayList<>();
        int recoveries = 0;
        int losses = 0;
        for (long seed = FIRST; seed < FIRST + DRILLS; seed++) {
            UntidyDrill drill = drill(seed, DrillCluster.Bug.NONE);
            List<String> wrong = drill.run();
            if (!wrong.isEmpty()) {
                failures.add("-Ddrill=" + seed + " " + wrong + "\n" + drill);
            }
            recoveries += drill.operator.recovered.isEmpty() ? 0 : 1;
            losses += drill.aftermath.lostWrites ? 1 : 0;
        }
        System.out.println(
                DRILLS
                        + " drills, "
                        + recoveries
                        + " with a recovery, "
                        + losses
                        + " with a loss of backed-up writes, "
                        + failures.size()
                        + " failed");
        failures.forEach(System.out::println);

        assertThat(failures.stream().limit(3)).isEmpty();
        assertThat(recoveries).isGreaterThan(DRILLS / 3);
        assertThat(losses).isGreaterThanOrEqualTo(DRILLS / 100);
    }

    @Tag(Repetition.TAG)
    @ParameterizedTest
    @CsvSource({
        "OLD_FILES_LOOK_NEW, a recovery has chosen older data",
        "LOADS_ARE_FORGOTTEN, brings back only deleted keys",
        "LOSSES_ARE_DENIED, an event denies a loss",
        "LOST_NODES_ARE_FORGOTTEN, neither served nor in a copy",
        "SUCCESSORS_ARE_TRUSTED, check does not report the loss",
        "NO_BACKUP_IS_HELD, the last copy of lost writes",
        "NO_BACKUP_IS_HELD, the last backup from before a flush"
    })
    void givenAPlantedBug_whenDrilled_thenTheCheckerFindsIt(DrillCluster.Bug bug, String verdict)
            throws Exception {
        boolean found = false;
        long seed = 0;
        while (!found && ++seed <= 200) {
            found = drill(seed, bug).run().toString().contains(verdict);
        }
        System.out.println(bug + ": " + verdict + ", after " + seed + " drills");

        assertThat(found).isTrue();
    }
}
