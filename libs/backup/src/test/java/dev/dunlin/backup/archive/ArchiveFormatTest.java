// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.feed.Change;
import dev.dunlin.backup.feed.Write;
import dev.dunlin.backup.store.StoreProbe.Conditions;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.testkit.Checkout;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Stored archives must stay readable. If a test here fails, change the code and not the files.
class ArchiveFormatTest {
    private static final Path GOLDEN = Checkout.path("libs/backup/src/test/resources/archive");
    private static final Path RELEASED =
            Checkout.path("cli/src/test/resources/release-3d15536b/archive");
    private static final Map<String, Long> OFFSETS = Map.of("a", 5L, "b", 6L);
    private static final ArchiveIndex.Base BASE =
            new ArchiveIndex.Base("new", 2000, 20, 21, OFFSETS);
    private static final ArchiveIndex INDEX =
            new ArchiveIndex(
                    40,
                    4_000_000_000L,
                    9000,
                    "cursor",
                    List.of(BASE),
                    List.of(
                            new ArchiveIndex.Retired(
                                    new ArchiveIndex.Base("old", 1000, 10, 11, OFFSETS), 8000)),
                    List.of(new ArchiveIndex.Interval(3000, 4000)),
                    new CheckState(
                            List.of(
                                    Damage.ofBase(Damage.Kind.CORRUPT, BASE, 7100),
                                    Damage.ofSegments(Damage.Kind.MISSING, 30, 31, 7200)),
                            7000,
                            35));

    /// {@return a file without its comments and white space}
    private static String golden(String name) throws IOException {
        return Files.readString(GOLDEN.resolve(name)).replaceAll("#.*|\\s", "");
    }

    private static byte[] segmentWith(String index) throws IOException {
        var object = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(new GZIPOutputStream(object))) {
            out.write(HexFormat.of().parseHex(golden("segment.hex")));
            out.writeInt(index.length());
            out.writeBytes(index);
        }
        return object.toByteArray();
    }

    /// The compressed bytes depend on the version of zlib.
    private static byte[] content(byte[] object) throws IOException {
        try (var in = new GZIPInputStream(new ByteArrayInputStream(object))) {
            return in.readAllBytes();
        }
    }

    private static byte[] rewritten(byte[] object) throws IOException {
        var copy = new Segment();
        return copy.finish(Segment.read(object, copy::add));
    }

    @Test
    void givenEveryField_whenWrittenAndRead_thenItMatchesTheGoldenFiles() throws IOException {
        var segment = new Segment();
        segment.add(
                new Change(
                        "a",
                        7,
                        900,
                        List.of(
                                new Write.OnKeys(
                                        3,
                                        5,
                                        List.of("DEL".getBytes(UTF_8), "key".getBytes(UTF_8))),
                                new Write.OnSlots(
                                        0, SlotSet.ALL, List.of("FLUSHDB".getBytes(UTF_8))))));
        byte[] golden = segmentWith(golden("index.json"));

        assertThat(content(segment.finish(INDEX)))
                .isEqualTo(content(golden))
                .isEqualTo(content(rewritten(golden)));
        assertThat(Segment.verify(golden)).isEqualTo(INDEX);
        assertThat(LogNames.proposalOf(4097, LogNames.claimOf(2, 255)))
                .isEqualTo("log/00000001/000000004097.proposal-000000000002-00000000000000ff");
    }

    @Test
    void givenAnotherIndex_whenRead_thenAnAddedFieldIsIgnoredAndAMissingOneIsRefused()
            throws IOException {
        String index = golden("index.json");

        assertThat(Segment.verify(segmentWith(index.replace("\"gaps\"", "\"later\":1,\"gaps\""))))
                .isEqualTo(INDEX);
        assertThatThrownBy(() -> Segment.verify(segmentWith(index.replace("gaps", "holes"))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no valid gaps");
    }

    @Test
    void givenALaterFormat_whenAnArchiverStarts_thenItDoesNotTakeThatForDamage()
            throws IOException {
        var archive = new TestArchive(39);
        archive.store.put(LogNames.pathOf(40), segmentWith("{\"format\":2}"));

        assertThatThrownBy(() -> archive.restart(archive.store))
                .hasMessageContaining("has a format");
    }

    @ParameterizedTest
    @EnumSource(Conditions.class)
    void givenAnArchiveOfRelease3d15536b_whenContinued_thenItHasOneFormatAndOneInterval(
            Conditions conditions) throws IOException {
        var archive = new TestArchive(0);
        archive.bucket.conditions = conditions;
        try (Stream<Path> files = Files.walk(RELEASED)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                byte[] object = Files.readAllBytes(file);
                archive.store.put(RELEASED.relativize(file).toString(), object);
                if (file.toString().endsWith(".gz")) {
                    assertThat(content(rewritten(object))).isEqualTo(content(object));
                }
            }
        }
        long fromMs = archive.listed().getFirst().fromMs();

        archive.restart(archive.store);
        archive.nowMs = archive.index().untilMs();
        archive.addBase();

        assertThat(archive.verify().restorable())
                .containsExactly(new ArchiveIndex.Interval(fromMs, archive.nowMs));
    }
}
