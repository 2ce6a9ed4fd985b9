// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.vector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.RespConnection;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.testkit.CheckedNodes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A search that takes several turns of the loop finds what one in a single turn does, whatever happens to the set meanwhile.
@CheckedNodes
class LongSearchTest {
    private static final int DIMENSION = 1000;

    private final Random random = new Random(3);

    @TempDir private Path folder;

    private String vector() {
        ByteBuffer vector =
                ByteBuffer.allocate(DIMENSION * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (int i = 0; i < DIMENSION; i++) {
            vector.putFloat((float) random.nextGaussian());
        }
        return new String(vector.array(), StandardCharsets.ISO_8859_1);
    }

    @Test
    void givenALongSearch_whenTheSetChanges_thenTheReplyIsThatOfTheNewSet() throws Exception {
        try (Node node = TestNodes.start(folder);
                var searching = new RespConnection(node.port());
                var writing = new RespConnection(node.port())) {
            for (int i = 0; i < 900; i++) {
                writing.call("VADD", "v", "FP32", vector(), "e" + i, "EF", "5");
            }
            String atOnce =
                    searching.call("VSIM", "v", "ELE", "e1", "TRUTH", "NOTHREAD").toString();
            assertThat(searching.call("VSIM", "v", "ELE", "e1", "TRUTH")).hasToString(atOnce);
            assertThat(searching.call("VSIM", "v", "ELE", "e1", "COUNT", "900", "EF", "900"))
                    .hasToString(
                            searching
                                    .call(
                                            "VSIM",
                                            "v",
                                            "ELE",
                                            "e1",
                                            "COUNT",
                                            "900",
                                            "TRUTH",
                                            "NOTHREAD")
                                    .toString());
            for (int i = 2; i < 60; i++) {
                searching.sendRaw("VSIM v ELE e1 TRUTH COUNT 2000\r\n");
                writing.call("VREM", "v", "e" + i);
                writing.call("VSETATTR", "v", "e" + (i + 100), "x".repeat(i));
                assertThat(searching.read().elements()).hasSizeBetween(900 - i, 902 - i);
            }
            searching.sendRaw("VSIM v ELE e1 TRUTH\r\n");
            writing.call("DEL", "v");
            assertThat(searching.read().elements().size()).isIn(0, 10);
        }
    }
}
