// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.Catalog;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.TestBackups;
import dev.dunlin.base.service.Problem;
import dev.dunlin.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ArchiveRetentionTest {
    @Test
    void givenABaseThatNoIndexNames_whenItIsOlderThanTheKeptTimes_thenItGoesAndAUsersBackupStays()
            throws IOException {
        var archive = new TestArchive(0);
        String ofUser = TestBackups.write(archive.store, 1000, TestBackups.OF_A_USER);
        String abandoned = TestBackups.write(archive.store, 2000, 0);
        String ofLaterArchiverWithSlowClock = TestBackups.write(archive.store, 3000, 9);
        String base = archive.addBase().name();

        new Pruning(archive.store, archive.index(), List.of(), 2000).run(_ -> {});
        assertThat(names(archive)).contains(abandoned);
        new Pruning(archive.store, archive.index(), List.of(), archive.nowMs).run(_ -> {});

        assertThat(names(archive)).containsExactly(ofUser, ofLaterArchiverWithSlowClock, base);
    }

    @Test
    void givenNoRightToDelete_whenBasesExpire_thenTheIndexStaysSmallAndAllGoOnceItIsGranted()
            throws IOException {
        var archive = new TestArchive(0);
        archive.bucket.deletes = false;
        try (var retention =
                new ArchiveRetention(
                        archive.store, Duration.ofMillis(1), archive.progress.notices())) {
            for (int i = 0; i < 25; i++) {
                archive.addBase();
                advance(archive, retention);
            }
            Await.until("it is reported", () -> archive.problems().contains(Problem.Kind.LIMIT));
            assertThat(archive.index().retired()).hasSize(17);

            archive.bucket.deletes = true;
            Await.until(
                    "all are deleted",
                    () ->
                            advance(archive, retention).retired().isEmpty()
                                    && !archive.problems().contains(Problem.Kind.LIMIT));
        }

        assertThat(names(archive)).containsExactly(archive.verify().newestBase().name());
    }

    private static ArchiveIndex advance(TestArchive archive, ArchiveRetention retention)
            throws IOException {
        archive.append(index -> retention.update(index, archive.nowMs));
        retention.onStored(archive.index(), archive.nowMs);
        return archive.index();
    }

    private static List<String> names(TestArchive archive) throws IOException {
        return new Catalog(archive.store).all().stream().map(StoredBackup::name).toList();
    }
}
