// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static dev.dunlin.cli.data.TestServers.between;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.archive.ArchiveIndex;
import dev.dunlin.backup.archive.Archiver;
import dev.dunlin.backup.run.DiskReserve;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.run.Task;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.store.DirectoryStore;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway.Init")
@SystemTest
class ArchiveSpaceTest {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Progress progress = new Progress(lines::add);

    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    private void awaitLine(String text) {
        Await.until(text, TestServers.DEADLINE_MS, () -> lines.toString().contains(text));
    }

    private void awaitProblem(String text) {
        Await.until(
                text,
                TestServers.DEADLINE_MS,
                () ->
                        progress.notices().health().problems().stream()
                                .anyMatch(each -> each.what().contains(text)));
    }

    @Test
    void
            givenAnArchiveOnANodesDisk_whenSpaceRunsOutAndAGapFollows_thenEachIsReportedAndNoRestorePointIsLost()
                    throws Exception {
        TestServers node = open.add(TestServers.ofOneShard(temp));
        Duration day = Duration.ofDays(1);
        var servers =
                open.add(
                        new Servers(
                                List.of(node.address()), new NodeLogin("", "", null, null), day));
        var store = new DirectoryStore(temp.resolve("archive"));
        DiskReserve reserve = store.reserve().orElseThrow();
        Await.until(
                "the node has measured its disk",
                () -> node.run("INFO everything").contains(reserve.diskId()));
        var options = new Archiver.Options(day, day, new Archiver.Verification(day, 1 << 20));
        var archiver = new Archiver(servers, store, options, temp, progress);
        var running = open.add(new Task<>(archiver::run));
        awaitLine("made the base backup");
        awaitProblem("same file system as the node " + node.address());

        reserve.protectNodes(_ -> 1L << 60);
        awaitProblem("no space for another base backup");
        awaitLine("is short of space");
        node.run("SET written meanwhile");
        long shortMs = between().toEpochMilli();
        reserve.protectNodes(_ -> 0);
        awaitLine("resolved:");
        Await.until(
                "it has caught up",
                TestServers.DEADLINE_MS,
                () -> progress.notices().health().untilMs() > shortMs);

        // The archiver switches a new feed on, which does not continue the old one.
        node.run("CHANGEFEED OFF");
        awaitProblem("the archive has a gap");

        archiver.stop();
        List<ArchiveIndex.Interval> restorable = running.result();
        assertThat(restorable.getFirst().contains(shortMs)).isTrue();
    }
}
