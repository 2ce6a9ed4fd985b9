// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.store.DirectoryStore;
import dev.dunlin.base.Digests;
import dev.dunlin.base.retention.ClusterReport;
import dev.dunlin.base.retention.Incident;
import dev.dunlin.base.retention.Retention;
import dev.dunlin.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How partial backups are chosen and kept.
class CatalogTest {
    private static final ClusterTag SHOP = new ClusterTag("a".repeat(40), "shop");

    @TempDir Path place;

    private final List<String> notes = new ArrayList<>();

    private Catalog catalog() {
        return new Catalog(new DirectoryStore(place));
    }

    private static Instant atHour(int hour) {
        return Instant.EPOCH.plus(Duration.ofHours(hour));
    }

    /// {@return the names of the backups that are deleted}
    private List<String> prune(int keep, Incident... incidents) throws IOException {
        return new Pruner(new DirectoryStore(place), new Progress(notes::add))
                .prune(
                        Retention.newest(keep),
                        new Backup.Made(catalog().chosen(), List.of(), List.of(), List.of()),
                        new ClusterReport(List.of(incidents), 0))
                .deleted();
    }

    private static Incident at(int hour, Incident.Kind kind) {
        return new Incident(kind, kind + " " + hour, atHour(hour).toEpochMilli(), "it");
    }

    private String add(int hour, boolean partial) throws IOException {
        return add(hour, partial, SHOP);
    }

    private String add(int hour, boolean partial, ClusterTag cluster) throws IOException {
        Path folder = Files.createDirectory(place.resolve(Catalog.folderAt(atHour(hour), partial)));
        var shard =
                new Manifest.ShardFile(
                        "shard-0.rdb", partial ? "0-99" : "0-16383", "a:1", 0, Map.of());
        byte[] manifest =
                new Manifest(
                                Manifest.FORMAT,
                                cluster.id(),
                                cluster.name(),
                                1,
                                List.of(shard),
                                Manifest.NO_ARCHIVE,
                                0)
                        .toBytes();
        Files.write(folder.resolve(StoredBackup.MANIFEST), manifest);
        Files.createFile(folder.resolve(shard.file()));
        Files.writeString(
                folder.resolve(StoredBackup.SUMS),
                HexFormat.of().formatHex(Digests.sha256().digest(manifest))
                        + "  "
                        + StoredBackup.MANIFEST);
        return folder.toFile().getName();
    }

    @Test
    void givenABackup_whenComparedWithATarget_thenOnlyItsOwnIdGivesNoWarning() throws IOException {
        StoredBackup backup = catalog().named(add(1, false));

        assertThat(backup.otherClusterWarning(new ClusterTag(SHOP.id(), "renamed"))).isEmpty();
        assertThat(backup.otherClusterWarning(new ClusterTag("b".repeat(40), "shop")).orElseThrow())
                .endsWith("is of another cluster, shop (aaaaaaaa); this one is shop (bbbbbbbb)");
        assertThat(backup.otherClusterWarning(ClusterTag.NONE).orElseThrow())
                .contains("may be another one");
    }

    @Test
    void givenAManifestOfAnEarlierReleaseOrWithAnEditedName_whenRead_thenItOpensWithPlainText()
            throws IOException {
        String earlier = "{\"format\":1,\"keys\":7,\"shards\":[]";
        String edited = earlier + ",\"clusterId\":\"" + SHOP.id() + "\",\"clusterName\":\"a\\nb\"";

        assertThat(Manifest.parse((earlier + "}").getBytes(UTF_8)))
                .isEqualTo(new Manifest(1, "", "", 7, List.of(), Manifest.NO_ARCHIVE, 0));
        assertThat(Manifest.parse((edited + "}").getBytes(UTF_8)).cluster().label())
                .isEqualTo("aaaaaaaa");
    }

    @Test
    void givenPartialBackups_whenPruned_thenOnlyWholeOnesCount() throws IOException {
        String oldPartial = add(1, true);
        String whole = add(2, false);
        String partial = add(3, true);
        String newest = add(4, false);

        assertThat(prune(2)).containsExactly(oldPartial);

        assertThat(catalog().all()).map(StoredBackup::name).containsExactly(whole, partial, newest);
    }

    @Test
    void givenBackupsOfAnotherCluster_whenPruned_thenTheyStayAndDoNotCount() throws IOException {
        var staging = new ClusterTag("b".repeat(40), "staging");
        String withoutId = add(1, false, ClusterTag.NONE);
        add(2, false, staging);
        add(3, false);
        add(4, false, staging);
        add(5, false);

        assertThat(prune(2)).containsExactly(withoutId);
    }

    @Test
    void givenLossesInRestarts_whenPruned_thenTheLastWholeBackupBeforeEachStays()
            throws IOException {
        String old = add(1, false);
        add(2, false);
        String partial = add(3, true);
        String afterFirst = add(5, false);
        add(6, false);
        add(8, false);

        assertThat(prune(1, at(4, Incident.Kind.LOSS), at(7, Incident.Kind.LOSS)))
                .containsExactly(afterFirst, partial, old);
    }

    @Test
    void givenANodeThatIsDown_whenPruned_thenOnlyTheBackupsOfItsOutageRotate() throws IOException {
        add(1, false);
        add(2, false);
        String during = add(4, false);
        assertThat(prune(1, at(3, Incident.Kind.OUTAGE))).isEmpty();
        add(5, false);

        assertThat(prune(1, at(3, Incident.Kind.OUTAGE))).containsExactly(during);
    }

    @Test
    void givenALedgerThatAnEarlierReleaseLeftBehind_whenPruned_thenItsDirectoryGoes()
            throws IOException {
        Path old = place.resolve(add(1, false));
        prune(1);
        for (String file : List.of(StoredBackup.SUMS, StoredBackup.MANIFEST, "shard-0.rdb")) {
            Files.delete(old.resolve(file));
        }
        String newest = add(2, false);

        assertThat(prune(1)).isEmpty();

        assertThat(place.toFile().list()).containsExactly(newest);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "{",
                "[]",
                "{}",
                "{\"serial\":9,\"baseline\":\"\",\"seen\":[null],\"holds\":[null],\"holdMs\":1}"
            })
    void givenADamagedLedger_whenPruned_thenItWarnsAndContinuesFromTheOneBefore(String content)
            throws IOException {
        add(1, false);
        prune(1);
        String after = add(3, false);
        prune(1, at(2, Incident.Kind.FLUSH));
        Files.writeString(place.resolve(after).resolve(LedgerFile.NAME), content);
        add(4, false);

        assertThat(prune(1, at(2, Incident.Kind.FLUSH))).containsExactly(after);

        assertThat(notes).singleElement().asString().contains("retention.json is damaged");
    }

    @Test
    void givenABackupOfRelease3d15536b_whenASmallerOneFollows_thenItIsHeldUntilItIsReleased()
            throws IOException {
        String old = "20270101T065753.927Z";
        Path files = Checkout.path("cli/src/test/resources/release-3d15536b/backups").resolve(old);
        Files.createDirectory(place.resolve(old));
        for (String file : files.toFile().list()) {
            Files.copy(files.resolve(file), place.resolve(old).resolve(file));
        }
        String smaller = add(600_000, false);
        assertThat(prune(1)).isEmpty();

        new Pruner(new DirectoryStore(place), new Progress(notes::add)).release(old);

        add(600_001, false);
        assertThat(prune(1)).containsExactly(smaller, old);
    }

    /// Later releases must read this text.
    @Test
    void givenAStoredLedgerWithAnAddedField_whenPruned_thenItsHoldCounts() throws IOException {
        String held = add(1, false);
        String after = add(3, false);
        Files.writeString(
                place.resolve(after).resolve("retention.json"),
                """
                {"serial":2,"baseline":"%s","seen":["%s"],"holdMs":2592000000,"added":1,
                 "holds":[{"backup":"%s","kind":"FLUSH","text":"FLUSHALL","sinceMs":10800000}]}
                """
                        .formatted(after, held, held));
        add(4, false);

        assertThat(prune(1)).containsExactly(after);
    }

    @Test
    void givenASharedLocation_whenTheNewestIsOfAnotherCluster_thenATargetWithItsOwnMustNameOne()
            throws IOException {
        var staging = new ClusterTag("b".repeat(40), "staging");
        String own = add(1, false);
        assertThat(catalog().sharingWarning(SHOP)).isEmpty();
        assertThat(catalog().requireUnambiguous(catalog().chosen(), staging)).isEmpty();
        add(2, false, staging);
        StoredBackup newest = catalog().chosen();

        assertThat(catalog().sharingWarning(staging).orElseThrow()).contains(own + " is of shop");
        assertThatThrownBy(() -> catalog().requireUnambiguous(newest, SHOP))
                .hasMessageContaining("is of another cluster, staging");
        assertThat(catalog().requireUnambiguous(newest, staging)).isEmpty();
        assertThat(catalog().requireUnambiguous(newest, new ClusterTag("c".repeat(40), "new")))
                .isPresent();
    }

    @Test
    void givenTheNewestIsPartial_whenOneIsChosenForARestore_thenItMustBeNamedIfThereIsAWholeOne()
            throws IOException {
        String partial = add(2, true);
        assertThat(catalog().chosenWhole().missingSlots()).isEqualTo("100-16383");

        add(1, false);

        assertThatThrownBy(catalog()::chosenWhole).hasMessageContaining("is partial");
        assertThat(new Catalog(new DirectoryStore(place.resolve(partial))).chosenWhole().name())
                .isEqualTo(partial);
    }
}
