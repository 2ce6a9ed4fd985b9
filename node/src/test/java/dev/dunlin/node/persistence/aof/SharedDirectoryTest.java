// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that have one `dir` and one `appenddirname`, but each its own `appendfilename`.
class SharedDirectoryTest {
    @TempDir private Path home;

    private AofFiles found(String prefix) throws IOException {
        var files = new AofFiles(new SystemDisk(), home, "aof", prefix, new NoKeeper());
        files.find();
        return files;
    }

    private AofFiles created(String prefix, long syncedBytes) throws IOException {
        AofFiles files = found(prefix);
        files.openLast(new byte[0]).close();
        try (SyncedMark mark = files.syncedMark()) {
            files.recordSynced(mark, syncedBytes);
        }
        return files;
    }

    @Test
    void givenTwoNodes_whenBothSync_thenEachHasItsOwnMark() throws IOException {
        created("appendonly.aof", 7);
        created("other.aof", 9);

        assertThat(found("appendonly.aof").syncedMark().read())
                .isEqualTo(new SyncedMark.Place(1, 7));
        assertThat(found("other.aof").syncedMark().read()).isEqualTo(new SyncedMark.Place(1, 9));
    }

    @Test
    void givenMarksOfAnEarlierRelease_whenFound_thenOnlyANodeThatIsAloneTakesThem()
            throws IOException {
        created("a", 0);
        Path unnamed = Files.writeString(home.resolve("aof/incarnation"), "5 6\n");

        found("b");
        assertThat(unnamed).exists();
        found("a");

        assertThat(unnamed).doesNotExist();
        assertThat(home.resolve("aof/a.incarnation")).hasContent("5 6\n");
    }
}
