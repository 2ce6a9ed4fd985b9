// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchFileTest {
    @Test
    void givenNoRoom_whenAFileGrows_thenOnlyItsFirstStepIsWritten(@TempDir Path temp)
            throws IOException {
        ScratchFile.Limit none =
                _ -> {
                    throw new IOException("no room");
                };
        try (var file = new ScratchFile(temp, none)) {
            file.write(1 << 20, new byte[1], 0, 1);

            assertThatIOException()
                    .isThrownBy(() -> file.write(16 << 20, new byte[1], 0, 1))
                    .withMessage("no room");
        }
    }
}
