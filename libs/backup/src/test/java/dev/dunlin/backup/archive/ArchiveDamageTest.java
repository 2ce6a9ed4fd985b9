// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.store.MemoryStore;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.service.Problem;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveDamageTest {
    private static final DamageSearch.Pace UNLIMITED =
            new DamageSearch.Pace() {
                @Override
                public int segmentsAtOnce() {
                    return 1;
                }

                @Override
                public void afterSegment(int bytes) {}

                @Override
                public void verify(StoredBackup base) throws IOException {
                    base.verify(new Progress(_ -> {}));
                }
            };

    private final TestArchive archive;
    private final ArchiveIndex.Base first;
    private final ArchiveIndex.Base second;

    ArchiveDamageTest() throws IOException {
        archive = new TestArchive(0);
        first = archive.addBase();
        second = archive.addBase();
    }

    @Test
    void givenMissingAndCorruptObjects_whenListed_thenExactlyTheOfferedTimesCanBeRestored(
            @TempDir Path temp) {
        Seeds.forEach(
                Repetition.of("archive.seeds", 15, 300),
                random -> {
                    var damaged =
                            new TestArchive(LogNames.SEGMENTS_IN_FOLDER - 1 - random.nextInt(12));
                    long beganMs = damaged.nowMs;
                    damageThreeBases(damaged, random);

                    List<ArchiveIndex.Interval> offered = damaged.listed();

                    assertThatThrownBy(damaged::verify)
                            .hasMessageContaining("the archive is damaged");
                    for (ArchiveIndex.Interval interval : offered) {
                        assertThat(restores(damaged, interval.fromMs(), temp)).isTrue();
                        assertThat(restores(damaged, interval.untilMs() - 1, temp)).isTrue();
                    }
                    for (long timeMs :
                            LongStream.range(0, 28)
                                    .map(half -> beganMs + 250 + 500 * half)
                                    .toArray()) {
                        assertThat(offered.stream().anyMatch(interval -> interval.contains(timeMs)))
                                .as("%d in %s", timeMs, offered)
                                .isEqualTo(restores(damaged, timeMs, temp));
                    }
                });
    }

    /// An archiver has found what is corrupt, but not what is missing.
    private static void damageThreeBases(TestArchive archive, Random random) throws IOException {
        Set<String> unneeded = Set.copyOf(archive.bucket.objects.keySet());
        for (int i = 0; i < 3; i++) {
            archive.addBase();
        }
        List<String> paths = new ArrayList<>(archive.bucket.objects.keySet());
        paths.removeAll(unneeded);
        Collections.shuffle(paths, random);
        for (String path : paths.subList(0, 1 + random.nextInt(3))) {
            if (random.nextBoolean()) {
                archive.corrupt(path);
            } else {
                archive.store.deleteFile(path);
            }
        }
        ArchiveIndex stored = archive.index();
        var found =
                new DamageSearch(archive.store, stored, 1)
                        .corruptIn(stored.firstSegment(), stored.sequence(), UNLIMITED);
        archive.append(index -> index.checked(found));
    }

    private static boolean restores(TestArchive archive, long timeMs, Path temp)
            throws IOException {
        try (var open = new Resources()) {
            PointInTime.open(
                            archive.store,
                            Instant.ofEpochMilli(timeMs),
                            temp,
                            open,
                            archive.progress)
                    .backup()
                    .verify(archive.progress);
            return true;
        } catch (BackupException _) {
            return false;
        }
    }

    @Test
    void givenASegmentOfAnotherWriter_whenVerified_thenTheBreakIsFound() throws IOException {
        ArchiveIndex index = new ArchiveLog(archive.store).read(3).index();
        archive.store.put(
                LogNames.pathOf(3),
                new Segment().finish(index.withGap(new ArchiveIndex.Interval(1, 2))));

        assertThatThrownBy(archive::verify).hasMessageContaining("000000000004.gz is corrupt");
    }

    @Test
    void givenRetentionDuringAVerification_whenObjectsGo_thenThatIsNoDamage() throws IOException {
        Store racing =
                new MemoryStore(archive.bucket) {
                    @Override
                    public InputStream read(String path) throws IOException {
                        if (path.equals(first.name() + "/shard-0.rdb")) {
                            archive.append(index -> index.retiringBefore(archive.nowMs, 0));
                            new Pruning(
                                            archive.store,
                                            archive.index(),
                                            archive.index().retired(),
                                            0)
                                    .run(_ -> {});
                        }
                        return super.read(path);
                    }
                };

        var intact = new ArchiveSurvey(racing, archive.progress).verify().orElseThrow();

        assertThat(intact.restorable().getFirst().fromMs()).isGreaterThan(second.fromMs());
    }

    private SelfCheck selfCheck() {
        return new SelfCheck(
                archive.store,
                new Archiver.Verification(Duration.ofMillis(1), 1 << 30),
                archive.progress.notices());
    }

    /// The log does not grow meanwhile, so the time that a pass takes does not change the next one.
    private void checkUntil(SelfCheck check, Predicate<ArchiveIndex> condition) throws IOException {
        ArchiveIndex[] index = {archive.index()};
        Await.until(
                "the check has that result",
                () -> {
                    archive.nowMs++;
                    index[0] = check.update(index[0], archive.nowMs);
                    check.onStored(index[0], archive.nowMs);
                    return condition.test(index[0]);
                });
        archive.append(next -> next.withChecks(index[0].checks()));
    }

    @Test
    void givenACorruptSegment_whenChecked_thenItIsReportedAndHealedAndCanBePutBack()
            throws IOException {
        String path = LogNames.pathOf(second.firstSegment() + 2);
        byte[] whole = archive.corrupt(path);
        var schedule = new BaseSchedule(Duration.ofHours(6));
        assertThat(schedule.isDue(archive.index(), archive.nowMs)).isFalse();
        try (var check = selfCheck()) {
            checkUntil(check, ArchiveIndex::isBroken);
        }
        assertThat(schedule.isDue(archive.index(), archive.nowMs)).isTrue();

        archive.addBase();
        archive.restart(archive.store);

        assertThat(schedule.isDue(archive.index(), archive.nowMs)).isFalse();
        assertThat(archive.listed()).hasSize(2);
        try (var check = selfCheck()) {
            checkUntil(check, _ -> true);
            assertThat(archive.problems()).contains(Problem.Kind.DAMAGE);
            archive.nowMs += Duration.ofMinutes(2).toMillis();
            checkUntil(check, _ -> true);
            assertThat(archive.problems()).doesNotContain(Problem.Kind.DAMAGE);

            archive.store.put(path, whole);
            checkUntil(check, index -> index.checks().damage().isEmpty());
        }
        assertThat(archive.listed()).hasSize(1);
    }

    @Test
    void givenAMissingBase_whenRetentionRuns_thenTheOneBeforeItStays() throws IOException {
        archive.store.deleteFile(second.name() + "/shard-0.rdb");
        try (var check = selfCheck()) {
            checkUntil(check, ArchiveIndex::isBroken);
        }

        assertThat(archive.index().retiringBefore(archive.nowMs, archive.nowMs).bases())
                .contains(first);
    }

    @Test
    void givenACorruptNewestSegment_whenAnArchiverStarts_thenItContinuesWithANewBase()
            throws IOException {
        archive.corrupt(LogNames.pathOf(archive.index().sequence()));
        assertThatThrownBy(archive::verify).hasMessageContaining("is corrupt");

        archive.restart(archive.store);

        assertThat(archive.index().isBroken()).isTrue();
        archive.addBase();
        assertThat(archive.listed()).hasSize(2);
    }

    @Test
    void givenAStoreThatLosesEveryBase_whenADayPasses_thenFewAreMade() {
        ArchiveIndex broken = archive.index().skippingTo(100, 0);
        var schedule = new BaseSchedule(Duration.ofDays(2));
        int made = 0;

        for (long passedMs = 0; passedMs < Duration.ofDays(1).toMillis(); passedMs += 5000) {
            if (schedule.isDue(broken, archive.nowMs + passedMs)) {
                schedule.onMade(broken, archive.nowMs + passedMs);
                made++;
            }
        }

        assertThat(made).isEqualTo(13);
    }

    @Test
    void givenMoreDamageThanTheIndexKeeps_whenRecorded_thenAllOfItStaysCovered() {
        List<Damage> found =
                LongStream.range(0, 500)
                        .mapToObj(i -> Damage.ofSegments(Damage.Kind.MISSING, 2 * i, 2 * i, 1))
                        .toList();

        List<Damage> kept =
                CheckState.NONE
                        .with(new CheckState.Result(Damage.Kind.MISSING, 0, 1000, found))
                        .damage();

        assertThat(kept).hasSize(50);
        assertThat(found).allMatch(each -> kept.stream().anyMatch(run -> run.covers(each)));
    }
}
