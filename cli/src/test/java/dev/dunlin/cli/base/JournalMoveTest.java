// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.controlplane.workflow.journal.WorkflowStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway.Init")
class JournalMoveTest {
    private static final String SEED = ".local/state/dunlin/seed-a_1";
    private static final String JOURNAL = "workflows/wf-000001.journal";

    private final String accountHome = System.getProperty("user.home");

    @TempDir private Path temp;
    private Path earlier;
    private Path present;

    @BeforeEach
    void leaveAJournalInTheHomeOfTheAccount() throws IOException {
        System.setProperty("user.home", temp.resolve("account").toString());
        earlier = temp.resolve("account").resolve(SEED);
        present = temp.resolve("home").resolve(SEED);
        Files.createDirectories(earlier.resolve("workflows"));
        Files.writeString(earlier.resolve(JOURNAL), "unfinished");
    }

    @AfterEach
    void restoreTheHome() {
        System.setProperty("user.home", accountHome);
    }

    private Path seedDirectory() {
        return new Environment(temp, temp, Map.of("HOME", "home")).seedDirectory("a:1");
    }

    private void assertMoves() throws IOException {
        assertThat(seedDirectory()).isEqualTo(present);
        assertThat(present.resolve(JOURNAL)).hasContent("unfinished");
        assertThat(Files.getPosixFilePermissions(present))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        assertThat(earlier).doesNotExist();
    }

    @Test
    void givenAMoveThatWasInterrupted_whenTheSeedIsUsed_thenOnlyTheJournalArrives()
            throws IOException {
        Path part = Files.createDirectories(Path.of(present + ".part"));
        Files.writeString(part.resolve("stale"), "");

        assertMoves();

        assertThat(present.resolve("stale")).doesNotExist();
        assertThat(part).doesNotExist();
    }

    @Test
    void givenAJournalInUse_whenTheSeedIsUsed_thenItMovesOnlyAfterwards() throws IOException {
        try (var _ = new WorkflowStore(earlier.resolve("workflows"))) {
            assertThat(seedDirectory()).isEqualTo(earlier);
            assertThat(present).doesNotExist();
        }

        assertMoves();
    }

    @Test
    void givenAHomeThatCannotBeWritten_whenTheSeedIsUsed_thenTheJournalStaysInUse()
            throws IOException {
        Files.createFile(temp.resolve("home"));

        assertThat(seedDirectory()).isEqualTo(earlier);
        assertThat(earlier.resolve(JOURNAL)).hasContent("unfinished");
    }

    @Test
    void givenJournalsInBothHomes_whenTheSeedIsUsed_thenNeitherChanges() throws IOException {
        Files.createDirectories(present);

        assertThat(seedDirectory()).isEqualTo(present).isEmptyDirectory();
        assertThat(earlier.resolve(JOURNAL)).hasContent("unfinished");
    }
}
