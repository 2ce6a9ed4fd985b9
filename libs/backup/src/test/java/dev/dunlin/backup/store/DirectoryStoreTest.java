// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest {
    private static final byte[] LARGE = new byte[5 << 20];

    @Test
    void
            givenANodeThatNeedsTheRestOfTheDisk_whenFilesAreWritten_thenTheyAreRefusedAndTheOldOnesStay(
                    @TempDir Path temp) throws IOException {
        var store = new DirectoryStore(temp.resolve("new"));
        store.put("old", LARGE);

        try (Store.Upload begun = store.write("begun")) {
            store.reserve().orElseThrow().protectNodes(_ -> 1L << 60);
            assertThatIOException()
                    .isThrownBy(() -> begun.write(LARGE, 0, LARGE.length))
                    .withMessageContaining("short of space");
        }
        assertThatIOException().isThrownBy(() -> store.create("log/1", new byte[1]));
        assertThatIOException().isThrownBy(() -> store.write("backup/shard-0.rdb").close());

        assertThat(store.list("")).containsOnlyKeys("old");
        store.deleteFile("old");
        assertThat(store.list("")).isEmpty();
    }
}
