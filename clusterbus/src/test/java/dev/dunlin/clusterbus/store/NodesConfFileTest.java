// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.PersistedNode;
import dev.dunlin.clusterbus.model.PersistedState;
import dev.dunlin.testkit.Repetition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class NodesConfFileTest {
    @TempDir Path directory;

    @Test
    void givenNoFile_whenLoaded_thenItIsANewNode() throws Exception {
        try (var file = NodesConfFile.open(path(), false)) {
            assertThat(file.load()).isNull();
            Files.createFile(path());
            assertThat(file.load()).isNull();
        }
    }

    @Test
    void givenSavedState_whenLoadedAgain_thenItIsTheSame() throws Exception {
        try (var file = NodesConfFile.open(path(), false)) {
            file.save(state(7), true);
            file.save(state(8), false);
        }
        try (var file = NodesConfFile.open(path(), false)) {
            assertThat(file.load()).isEqualTo(state(8));
        }
    }

    @Test
    void givenUnsyncedSaves_whenTheyOverwriteTheFile_thenTheSyncedStateStays() throws Exception {
        var disk = new FailingDisk();
        try (var file = NodesConfFile.open(path(), false, disk)) {
            file.save(state(1), true);
            file.save(state(1000), false);
            file.save(state(3), false);
        }
        assertThat(disk.steps).endsWith("forceDirectory", "overwrite", "overwrite");
        assertThat(path())
                .hasBinaryContent(NodesConfChecksum.add(NodesConf.write(state(3), false)));
        byte[] copy = Files.readAllBytes(copy());

        try (var file = NodesConfFile.open(path(), false)) {
            // The process has died before it cut the file.
            Files.writeString(path(), Files.readString(path()) + "\n\n\n");
            assertThat(file.load()).isEqualTo(state(3));
            Files.write(copy(), copy);
            Files.writeString(path(), "");
            assertThat(file.load()).isEqualTo(state(1));
        }
    }

    @Test
    void givenFileInUse_whenOpenedAgain_thenItIsRefusedUntilClosed() throws Exception {
        try (var file = NodesConfFile.open(path(), false)) {
            file.save(state(1), false);
            assertThatThrownBy(() -> NodesConfFile.open(path(), false))
                    .isInstanceOf(NodesConfException.class)
                    .hasMessageContaining("already used by a different node");
        }
        NodesConfFile.open(path(), false).close();
    }

    @Test
    void givenBrokenFile_whenLoaded_thenTheErrorNamesFileAndLine() throws Exception {
        Files.writeString(path(), "\nnonsense\n");
        try (var file = NodesConfFile.open(path(), false)) {
            assertThatThrownBy(file::load)
                    .isInstanceOf(NodesConfException.class)
                    .hasMessage(path() + ": line 2: a node has at least 8 fields, found 1");
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 7", "false, 4"})
    void givenDiskThatFailsAtAnyStep_whenSaving_thenTheFileIsOldOrNewButWhole(
            boolean large, int steps) throws Exception {
        PersistedState next = large ? largeState() : state(2);
        for (int step = 1; step <= steps; step++) {
            var disk = new FailingDisk();
            try (var file = NodesConfFile.open(path(), false, disk)) {
                file.save(state(1), true);
                disk.failAt = disk.steps.size() + step;

                assertThatThrownBy(() -> file.save(next, true)).isInstanceOf(IOException.class);

                assertThat(file.load()).isIn(state(1), next);
                disk.failAt = 0;
                file.save(state(3), true);
                assertThat(file.load()).isEqualTo(state(3));
            }
        }
    }

    @Test
    void givenFsync_whenSaving_thenContentIsForcedBeforeAndTheNameAfterTheRename()
            throws Exception {
        var disk = new FailingDisk();
        try (var file = NodesConfFile.open(path(), false, disk)) {
            file.save(state(1), true);
            assertThat(disk.steps)
                    .containsExactly(
                            "write",
                            "write",
                            "force",
                            "force",
                            "rename",
                            "rename",
                            "forceDirectory");
            disk.steps.clear();
            file.save(state(2), false);
            assertThat(disk.steps).containsExactly("overwrite");
        }
    }

    @Test
    void givenShortFiles_whenAStateIsSynced_thenTheCopyChangesOnlyAfterTheFileIsForced()
            throws Exception {
        var disk = new FailingDisk();
        try (var file = NodesConfFile.open(path(), false, disk)) {
            file.save(state(1000), true);
            disk.steps.clear();

            file.save(state(2), true);

            assertThat(disk.steps).containsExactly("overwrite", "force", "overwrite", "force");
            assertThat(disk.forced).endsWith(path(), copy());
            assertThat(copy())
                    .hasBinaryContent(NodesConfChecksum.add(NodesConf.write(state(2), false)))
                    .hasSameBinaryContentAs(path());
        }
    }

    @Test
    void givenANameThatMayNotBeOnTheDevice_whenAStateIsSynced_thenTheDirectoryIsForced()
            throws Exception {
        var disk = new FailingDisk();
        try (var file = NodesConfFile.open(path(), false, disk)) {
            file.save(state(1), true);
            file.save(largeState(), false);
            file.save(state(2), false);
            file.save(state(3), true);
            assertThat(disk.steps).endsWith("forceDirectory");

            Files.delete(path());
            file.save(state(4), false);
            file.save(state(5), true);
            assertThat(disk.steps).endsWith("forceDirectory");

            Files.delete(copy());
            disk.steps.clear();
            file.save(state(6), true);
            assertThat(disk.steps).endsWith("forceDirectory");
        }
    }

    /// Each part of the content, and the length, may reach the device without the others.
    @ParameterizedTest
    @CsvSource({"1, 2", "1, 1000000", "1000000, 1"})
    void givenAFileThatIsOverwritten_whenThePowerIsCut_thenTheOldOrTheNewStateIsThere(
            long oldEpoch, long newEpoch) throws Exception {
        byte[] before = NodesConfChecksum.add(NodesConf.write(state(oldEpoch), false));
        byte[] after = NodesConfChecksum.add(NodesConf.write(state(newEpoch), false));
        var disk = new FailingDisk();
        disk.forces = false;
        try (var file = NodesConfFile.open(path(), false, disk)) {
            for (byte[] torn : mixtures(before, after)) {
                Files.write(path(), torn);
                Files.write(copy(), before);
                assertThat(file.load()).isIn(state(oldEpoch), state(newEpoch));

                Files.write(path(), after);
                Files.write(copy(), torn);
                assertThat(file.load()).isEqualTo(state(newEpoch));
            }
        }
    }

    /// {@return the beginning of either content with the end of the other, at either length}
    private static List<byte[]> mixtures(byte[] one, byte[] other) {
        var all = new ArrayList<byte[]>();
        for (int length : Set.copyOf(List.of(one.length, other.length))) {
            for (int border = length; border >= 0; border -= Repetition.of(7, 1)) {
                all.add(mixture(one, other, border, length));
                all.add(mixture(other, one, border, length));
            }
        }
        all.addAll(lastLineMixtures(one, other));
        return all;
    }

    private static byte[] mixture(byte[] beginning, byte[] end, int border, int length) {
        byte[] mixed = Arrays.copyOf(end, length);
        System.arraycopy(Arrays.copyOf(beginning, length), 0, mixed, 0, border);
        return mixed;
    }

    /// The name may be on the device before the content.
    @Test
    void givenAnUnsyncedState_whenThePowerIsCut_thenTheLastSyncedOneOrItselfIsThere()
            throws Exception {
        try (var file = NodesConfFile.open(path(), false)) {
            file.save(state(1), true);
            file.save(state(2), false);
            file.save(state(3), true);
            file.save(state(4), false);
            file.save(state(5), false);
        }
        byte[] whole = Files.readAllBytes(path());
        byte[] copy = Files.readAllBytes(copy());
        for (int reached = 0; reached <= whole.length; reached++) {
            for (byte[] left : List.of(Arrays.copyOf(whole, reached), zerosFrom(whole, reached))) {
                Files.write(path(), left);
                Files.write(copy(), copy);
                try (var file = NodesConfFile.open(path(), false)) {
                    assertThat(file.load()).isEqualTo(state(reached == whole.length ? 5 : 3));
                }
            }
        }
    }

    private static byte[] zerosFrom(byte[] all, int from) {
        byte[] left = all.clone();
        Arrays.fill(left, from, left.length, (byte) 0);
        return left;
    }

    @Test
    void givenADeletedFile_whenLoaded_thenItIsANewNodeForGood() throws Exception {
        try (var file = NodesConfFile.open(path(), false)) {
            file.save(state(1), true);
            file.save(state(2), false);
        }
        Files.delete(path());
        try (var file = NodesConfFile.open(path(), false)) {
            assertThat(file.load()).isNull();
            file.save(state(7), false);
        }
        Files.write(path(), new byte[0]);
        try (var file = NodesConfFile.open(path(), false)) {
            assertThat(file.load()).isEqualTo(state(7));
        }
    }

    @Test
    void givenAnyFlippedBitInEitherFile_whenLoaded_thenTheSyncedStateIsRead() throws Exception {
        var disk = new FailingDisk();
        disk.forces = false;
        try (var file = NodesConfFile.open(path(), false, disk)) {
            file.save(state(1), true);
            file.save(state(2), true);
            for (Path damaged : List.of(path(), copy())) {
                for (int bit = 0; bit < 8 * Files.size(damaged); bit += Repetition.of(19, 1)) {
                    byte[] content = Files.readAllBytes(damaged);
                    content[bit / 8] ^= (byte) (1 << bit % 8);
                    Files.write(damaged, content);
                    assertThat(file.load()).as("bit %d of %s", bit, damaged).isEqualTo(state(2));
                    assertThat(path()).hasSameBinaryContentAs(copy());
                }
            }
        }
    }

    @Test
    void givenDamageAndNoIntactCopy_whenLoaded_thenItIsRefusedAndNothingChanges() throws Exception {
        try (var file = NodesConfFile.open(path(), false)) {
            file.save(state(1), true);
            String damaged = Files.readString(path()).replace("currentEpoch 1", "currentEpoch 0");
            Files.writeString(path(), damaged);
            Files.writeString(copy(), damaged);

            assertThatThrownBy(file::load).hasMessageContaining(path() + ": checksum mismatch");
            assertThat(path()).hasContent(damaged);
        }
    }

    @Test
    void givenAnEditThatLeavesTheChecksum_whenLoaded_thenItIsKeptAsDamaged() throws Exception {
        try (var file = NodesConfFile.open(path(), false)) {
            file.save(state(1), true);
            String edited = Files.readString(path()).replace("currentEpoch 1", "currentEpoch 10");
            Files.writeString(path(), edited);

            assertThat(file.load()).isEqualTo(state(1));
            assertThat(directory.resolve("nodes.conf.damaged")).hasContent(edited);
        }
    }

    /// As after an edit, or after a time on Redis, whose format may be unknown.
    @ParameterizedTest
    @CsvSource({"myself, true", "myself, false", "nonsense, false"})
    void givenAFileWithoutChecksum_whenItDiffersFromTheCopy_thenTheOperatorChooses(
            String flag, boolean keepsFile) throws Exception {
        try (var file = NodesConfFile.open(path(), false)) {
            file.save(state(1), true);
            byte[] synced = Files.readAllBytes(copy());
            Files.writeString(path(), NodesConf.write(state(1), false));
            assertThat(file.load()).isEqualTo(state(1));

            String other = NodesConf.write(state(10), false).replace("myself", flag);
            Files.writeString(path(), other);
            assertThatThrownBy(file::load)
                    .hasMessageContainingAll("rm " + copy(), "cp " + copy() + " " + path());
            assertThatThrownBy(() -> NodesConfFile.checkText(path(), false))
                    .hasMessageContaining("rm " + copy());
            assertThat(path()).hasContent(other);
            assertThat(copy()).hasBinaryContent(synced);

            if (keepsFile) {
                Files.delete(copy());
            } else {
                Files.write(path(), synced);
            }
            assertThat(file.load()).isEqualTo(state(keepsFile ? 10 : 1));
        }
    }

    /// The slots move the last line across the border of two sectors, by another distance in each content.
    @Test
    void givenContentsOfOtherLengths_whenTheirSectorsAreMixed_thenNoVoteIsForgotten()
            throws Exception {
        var disk = new FailingDisk();
        disk.forces = false;
        try (var file = NodesConfFile.open(path(), false, disk)) {
            for (int slots = 0; slots < 12; slots += Repetition.of(3, 1)) {
                PersistedState old = voted(1234, 4);
                PersistedState next = voted(1235, slots);
                byte[] before = NodesConfChecksum.add(NodesConf.write(old, false));
                byte[] after = NodesConfChecksum.add(NodesConf.write(next, false));
                for (byte[] torn : lastLineMixtures(before, after)) {
                    Files.write(path(), torn);
                    Files.write(copy(), before);
                    try {
                        assertThat(file.load()).isIn(old, next);
                    } catch (NodesConfException refused) {
                        assertThat(refused).hasMessageContaining("cp " + copy());
                        assertThat(copy()).hasBinaryContent(before);
                    }
                }
            }
        }
    }

    private static List<byte[]> lastLineMixtures(byte[] one, byte[] other) {
        var all = new ArrayList<byte[]>();
        for (int length : List.of(one.length, other.length)) {
            for (int border = length - 70; border < length; border++) {
                all.add(mixture(one, other, border, length));
                all.add(mixture(other, one, border, length));
            }
        }
        return all;
    }

    private static PersistedState voted(long epoch, int slotCount) {
        var slots = SlotSet.builder();
        for (int i = 0; i < slotCount; i++) {
            slots.add(2 * i);
        }
        return new PersistedState(epoch, epoch, state(0, slots.build()).nodes(), List.of());
    }

    @Test
    void givenFilesOfAnEarlierRelease_whenLoaded_thenTheCopyIsUsedOnlyAfterAPowerCut()
            throws Exception {
        try (var file = NodesConfFile.open(path(), false)) {
            Files.writeString(copy(), NodesConf.write(state(1), false));
            Files.writeString(path(), NodesConf.write(state(2), false));
            assertThat(file.load()).isEqualTo(state(2));

            Files.writeString(copy(), NodesConf.write(state(1), false));
            Files.writeString(path(), "");
            assertThat(file.load()).isEqualTo(state(1));
        }
    }

    @Test
    void givenACutOffFileAndItsCopy_whenLoaded_thenTheLogDoesNotAdviseDeletingThem()
            throws Exception {
        var logger = (Logger) LoggerFactory.getLogger(NodesConfFile.class);
        var lines = new ListAppender<ILoggingEvent>();
        Level level = logger.getLevel();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.WARN);
        try (var file = NodesConfFile.open(path(), false)) {
            file.save(state(1), true);
            Files.write(path(), Arrays.copyOf(Files.readAllBytes(path()), 20));

            assertThat(file.load()).isEqualTo(state(1));
        } finally {
            logger.setLevel(level);
            logger.detachAppender(lines);
        }
        assertThat(lines.list.getFirst().getFormattedMessage()).endsWith("\"it is incomplete\"");
    }

    @Test
    void givenARunningNode_whenEitherFileIsDeleted_thenACheckWritesItAgain() throws Exception {
        var found = new ArrayList<String>();
        try (var file = NodesConfFile.open(path(), false)) {
            file.save(state(1), true);
            file.save(state(2), false);
            file.check(found::add);
            for (Path deleted : List.of(copy(), path())) {
                Files.delete(deleted);
                file.check(found::add);
            }
            assertThat(found).containsExactly(copy().toString(), path().toString());
            assertThat(file.load()).isEqualTo(state(2));
        }
    }

    private Path copy() {
        return directory.resolve("nodes.conf.synced");
    }

    private Path path() {
        return directory.resolve("nodes.conf");
    }

    /// {@return a state whose text is longer than a page}
    private static PersistedState largeState() {
        var slots = SlotSet.builder();
        for (int slot = 0; slot < 4000; slot += 2) {
            slots.add(slot);
        }
        return state(2, slots.build());
    }

    private static PersistedState state(long epoch) {
        return state(epoch, SlotSet.EMPTY);
    }

    private static PersistedState state(long epoch, SlotSet slots) {
        var myself =
                new PersistedNode(
                        new NodeId("a".repeat(40)),
                        NodeAddress.of("", 7000, 17_000),
                        null,
                        null,
                        NodeFlags.of(NodeFlags.MYSELF | NodeFlags.PRIMARY),
                        null,
                        0,
                        0,
                        0,
                        true,
                        slots);
        return new PersistedState(epoch, 0, List.of(myself), List.of());
    }

    /// The real disk, but the n-th step fails: a write in the middle, anything else before it happens.
    private static final class FailingDisk implements Disk {
        private final Disk real = new Disk.Real();
        private final List<String> steps = new ArrayList<>();
        private final List<Path> forced = new ArrayList<>();
        private int failAt;
        private boolean forces = true;

        private void step(String name) throws IOException {
            steps.add(name);
            if (steps.size() == failAt) {
                throw new IOException("no space left on device");
            }
        }

        @Override
        public void write(Path file, byte[] content) throws IOException {
            real.write(file, Arrays.copyOf(content, content.length / 2));
            step("write");
            real.write(file, content);
        }

        @Override
        public void overwrite(Path file, byte[] content) throws IOException {
            step("overwrite");
            real.overwrite(file, content);
        }

        @Override
        public void force(Path file) throws IOException {
            step("force");
            forced.add(file);
            if (forces) {
                real.force(file);
            }
        }

        @Override
        public void rename(Path source, Path target) throws IOException {
            step("rename");
            real.rename(source, target);
        }

        @Override
        public void forceDirectory(Path directory) throws IOException {
            step("forceDirectory");
            if (forces) {
                real.forceDirectory(directory);
            }
        }
    }
}
