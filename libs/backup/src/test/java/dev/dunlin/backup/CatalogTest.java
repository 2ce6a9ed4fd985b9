// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.store.DirectoryStore;
import dev.dunlin.base.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How partial backups are chosen and kept.
class CatalogTest {
    private static final ClusterTag SHOP = new ClusterTag("a".repeat(40), "shop");

    @TempDir Path place;

    private Catalog catalog() {
        return new Catalog(new DirectoryStore(place));
    }

    private static Instant atHour(int hour) {
        return Instant.EPOCH.plus(Duration.ofHours(hour));
    }

    private static RestartLosses.Summary lossesAt(Instant... times) {
        return new RestartLosses.Summary(List.of(times), Instant.MIN, List.of());
    }

    private String add(int hour, boolean partial) throws IOException {
        return add(hour, partial, SHOP);
    }

    private String add(int hour, boolean partial, ClusterTag cluster) throws IOException {
        Path folder = Files.createDirectory(place.resolve(Catalog.folderAt(atHour(hour), partial)));
        var shard = new Manifest.ShardFile("shard-0.rdb", partial ? "0-99" : "0-16383", "a:1", 0);
        byte[] manifest =
                new Manifest(
                                Manifest.FORMAT,
                                cluster.id(),
                                cluster.name(),
                                1,
                                List.of(shard),
                                Manifest.NO_ARCHIVE)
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
                .isEqualTo(new Manifest(1, "", "", 7, List.of(), Manifest.NO_ARCHIVE));
        assertThat(Manifest.parse((edited + "}").getBytes(UTF_8)).cluster().label())
                .isEqualTo("aaaaaaaa");
    }

    @Test
    void givenPartialBackups_whenPruned_thenOnlyWholeOnesCount() throws IOException {
        String oldPartial = add(1, true);
        String whole = add(2, false);
        String partial = add(3, true);
        String newest = add(4, false);

        assertThat(catalog().prune(new Retention(2, Duration.ZERO), catalog().chosen(), lossesAt()))
                .containsExactly(oldPartial);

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

        assertThat(catalog().prune(new Retention(2, Duration.ZERO), catalog().chosen(), lossesAt()))
                .containsExactly(withoutId);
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
        var losses = lossesAt(atHour(4), atHour(7));

        assertThat(catalog().prune(new Retention(1, Duration.ZERO), catalog().chosen(), losses))
                .containsExactly(afterFirst, partial, old);
    }

    @Test
    void givenANodeThatIsDown_whenPruned_thenOnlyTheBackupsOfItsOutageRotate() throws IOException {
        add(1, false);
        add(2, false);
        String during = add(4, false);
        add(5, false);
        var unknown = new RestartLosses.Summary(List.of(), atHour(3), List.of());

        assertThat(catalog().prune(new Retention(1, Duration.ZERO), catalog().chosen(), unknown))
                .containsExactly(during);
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
