// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.load.write.TemporaryKeys;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CopyChunksTest {
    private final List<List<String>> chunks = new ArrayList<>();
    private final CopyChunks out =
            new CopyChunks(
                    new TemporaryKeys(),
                    chunk -> chunks.add(chunk.stream().map(CopyChunksTest::shown).toList()));

    private static String shown(Write write) {
        byte[] key = write.words().get(1);
        return CommandText.name(write.words())
                + " "
                + (TemporaryKeys.isTemporary(key) ? "temporary" : new String(key, US_ASCII));
    }

    private void addList(String key, int pieces, long expireAtMs) throws IOException {
        out.beginKey(0, 0);
        for (int i = 0; i < pieces; i++) {
            out.addPiece(ValueCommands.words("RPUSH", key, new byte[CopyChunks.CHUNK_BYTES / 2]));
        }
        out.endKey(key.getBytes(US_ASCII), expireAtMs);
    }

    @Test
    void givenAKeyThatCrossesTheEndOfAChunk_whenCopied_thenItIsInOneChunkWithItsTtl()
            throws IOException {
        addList("a", 1, RdbRecord.Entry.NEVER);
        addList("b", 2, 5000);

        assertThat(chunks).containsExactly(List.of("RPUSH a", "RPUSH b", "RPUSH b", "PEXPIREAT b"));
    }

    @Test
    void givenAKeyLargerThanAChunk_whenCopied_thenOnlyItsLastChunkGivesItItsName()
            throws IOException {
        addList("a", 3, RdbRecord.Entry.NEVER);
        out.pass();

        assertThat(chunks)
                .containsExactly(
                        List.of("RPUSH temporary", "RPUSH temporary", "PEXPIREAT temporary"),
                        List.of("RPUSH temporary", "PERSIST temporary", "RENAME temporary"));
    }
}
