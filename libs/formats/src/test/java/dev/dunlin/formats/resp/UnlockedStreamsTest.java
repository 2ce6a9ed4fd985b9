// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.resp;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Random;
import org.junit.jupiter.api.Test;

class UnlockedStreamsTest {
    @Test
    void givenPiecesOfAnyLength_whenWrittenAndReadAcrossBuffers_thenTheyAreUnchanged()
            throws Exception {
        var random = new Random(1);
        byte[][] pieces = new byte[500][];
        var written = new ByteArrayOutputStream();
        try (var out = UnlockedStreams.buffered(written)) {
            for (int i = 0; i < pieces.length; i++) {
                pieces[i] = new byte[random.nextInt(1 << random.nextInt(18))];
                random.nextBytes(pieces[i]);
                out.write(pieces[i]);
                out.write(i % 256);
            }
        }

        try (var in = UnlockedStreams.buffered(new ByteArrayInputStream(written.toByteArray()))) {
            for (int i = 0; i < pieces.length; i++) {
                assertThat(in.readNBytes(pieces[i].length)).isEqualTo(pieces[i]);
                assertThat(in.read()).isEqualTo(i % 256);
            }
            assertThat(in.read()).isEqualTo(-1);
        }
    }
}
