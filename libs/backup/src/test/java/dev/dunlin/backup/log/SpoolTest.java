// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.run.ScratchFile;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpoolTest {
    @Test
    void givenARing_whenItWrapsAndFills_thenTheOrderStaysAndNothingIsOverwritten(@TempDir Path temp)
            throws IOException {
        try (var file = new ScratchFile(temp)) {
            var spool = new Spool(file, 8);
            byte[] taken = new byte[4];
            spool.add("abcdef".getBytes(UTF_8), 0, 6);
            spool.take(taken);
            spool.add("-ghijkl".getBytes(UTF_8), 1, 6);

            assertThatThrownBy(() -> spool.add(new byte[1], 0, 1)).hasMessageContaining("behind");
            assertThat(new String(taken, 0, spool.take(taken), UTF_8)).isEqualTo("efgh");
            assertThat(new String(taken, 0, spool.take(taken), UTF_8)).isEqualTo("ijkl");
            assertThat(temp).isEmptyDirectory();
        }
    }
}
