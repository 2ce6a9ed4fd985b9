// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.store.DirectoryStore;
import dev.dunlin.backup.store.MemoryStore;
import dev.dunlin.backup.store.Store;
import dev.dunlin.backup.store.StoreProbe;
import dev.dunlin.backup.store.StoreProbe.Conditions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SegmentWriterTest {
    private final List<String> requests = new ArrayList<>();

    /// Each request arrives twice, as when the library retries after a lost reply.
    private final MemoryStore.Network retrying =
            new MemoryStore.Network() {
                @Override
                public <T> T send(String verb, MemoryStore.Request<T> request) throws IOException {
                    request.arrive();
                    return request.arrive();
                }
            };

    private final MemoryStore.Network counting =
            new MemoryStore.Network() {
                @Override
                public <T> T send(String verb, MemoryStore.Request<T> request) throws IOException {
                    requests.add(verb);
                    return request.arrive();
                }
            };

    @ParameterizedTest
    @EnumSource(Conditions.class)
    void givenLostReplies_whenWritesAreRetried_thenTheyCountAsStored(Conditions conditions)
            throws IOException {
        var archive = new TestArchive(0);
        archive.bucket.conditions = conditions;
        archive.restart(new MemoryStore(archive.bucket, retrying));

        archive.addBase();

        assertThat(archive.verify().segments()).isEqualTo(4);
    }

    @ParameterizedTest
    @EnumSource(Conditions.class)
    void givenAStore_whenASegmentIsWritten_thenItTakesTheRequestsOfTheManual(Conditions conditions)
            throws IOException {
        var archive = new TestArchive(0);
        archive.bucket.conditions = conditions;
        archive.restart(new MemoryStore(archive.bucket, counting));
        requests.clear();

        archive.append(index -> index);

        assertThat(String.join(" ", requests))
                .isEqualTo(conditions == Conditions.ENFORCED ? "PUT" : "PUT LIST PUT DELETE");
    }

    @Test
    void givenAGrowingLog_whenAnArchiverWaits_thenOneListingFindsItsEndExceptAtANewFolder()
            throws IOException {
        var archive = new TestArchive(4090);
        var log = new ArchiveLog(new MemoryStore(archive.bucket, counting));

        archive.addBase();
        assertThat(log.newestSince(4090)).isEqualTo(4094);
        assertThat(requests).containsExactly("LIST");

        archive.addBase();
        assertThat(log.newestSince(4094)).isEqualTo(4098);
    }

    @Test
    void givenAWriterThatWasStopped_whenRetentionHasPassedIt_thenItIsDisplaced()
            throws IOException {
        var archive = new TestArchive(0);
        SegmentWriter stopped = TestArchive.open(archive.store);
        archive.addBase();
        new ArchiveLog(archive.store).deleteBefore(3);

        assertThatThrownBy(stopped::requireAtEnd).isInstanceOf(DisplacedException.class);
    }

    @Test
    void givenADirectory_whenManyCreateOneFile_thenExactlyOneDoes(@TempDir Path temp)
            throws IOException {
        var store = new DirectoryStore(temp);

        var answers =
                Parallel.map(
                        List.of("a", "b", "c", "d"),
                        4,
                        text -> store.create("file", text.getBytes(UTF_8)));

        assertThat(answers).containsOnlyOnce(Store.Creation.CREATED);
        assertThat(store.list("")).containsOnlyKeys("file");
        assertThat(StoreProbe.run(store, "log/"))
                .isEqualTo(new StoreProbe(Conditions.ENFORCED, null));
    }

    @Test
    void givenASlowStoreOrADisplacement_whenAnArchiverWaits_thenItWaitsLongerButNotForEver() {
        var rules = new TakeoverRules();
        assertThat(rules.mayTakeOver(true, Duration.ZERO)).isTrue();
        assertThat(rules.mayTakeOver(false, Duration.ofSeconds(3))).isTrue();

        assertThat(rules.onPoll(false, Duration.ofSeconds(20))).isTrue();
        assertThat(rules.onPoll(false, Duration.ofSeconds(20))).isFalse();
        assertThat(rules.mayTakeOver(false, Duration.ofSeconds(12))).isFalse();
        assertThat(rules.mayTakeOver(false, Duration.ofSeconds(15))).isTrue();

        assertThat(rules.onPoll(true, Duration.ZERO)).isTrue();
        rules.onDisplaced();
        assertThat(rules.mayTakeOver(true, Duration.ofSeconds(3))).isFalse();
        assertThat(rules.mayTakeOver(false, Duration.ofSeconds(5))).isTrue();
    }
}
