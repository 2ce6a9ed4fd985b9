// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.sim.SimCluster;
import dev.dunlin.node.resp.ReplyWriter;
import io.netty.buffer.ByteBufAllocator;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/// Where clients are sent when redirects prefer hostnames.
class EndpointTypeTest {
    private static final ClientPorts PLAIN = new ClientPorts(false, false, false);
    private static final int SLOT_OF_THE_THIRD = 16_000;

    private static ClusterView view(EngineConfig config) {
        return SimCluster.start(1, 3, 1, config).node(0).view();
    }

    private static String redirect(ClusterView view, boolean ask) {
        var options = new SlotRouter.Options(EndpointType.HOSTNAME, false, true);
        if (ask) {
            return SlotRouter.redirect(
                            "ASK",
                            SLOT_OF_THE_THIRD,
                            Objects.requireNonNull(view.ownerOf(SLOT_OF_THE_THIRD)),
                            options,
                            PLAIN)
                    .toString();
        }
        var question =
                new SlotRouter.Question(
                        SLOT_OF_THE_THIRD, true, 1, 0, false, false, false, false, false);
        return Objects.requireNonNull(SlotRouter.refusal(view, question, options, PLAIN))
                .toString();
    }

    private static String reply(BiConsumer<EndpointType, ReplyWriter> command) {
        var writer = new ReplyWriter(ByteBufAllocator.DEFAULT);
        var text = new StringBuilder();
        writer.begin(false);
        command.accept(EndpointType.HOSTNAME, writer);
        writer.finish(buffer -> {
            text.append(buffer.toString(US_ASCII));
            buffer.release();
        });
        return text.toString();
    }

    @Test
    void givenNodesWithoutHostnames_whenHostnamesArePreferred_thenClientsAreSentToAddresses() {
        ClusterView view = view(SimCluster.config());

        assertThat(redirect(view, false)).isEqualTo("MOVED 16000 10.0.0.3:7000");
        assertThat(redirect(view, true)).isEqualTo("ASK 16000 10.0.0.3:7000");
        assertThat(reply((type, writer) -> ClusterReplies.slots(view, type, PLAIN, writer)))
                .contains("*4\r\n$8\r\n10.0.0.3\r\n:7000")
                .doesNotContain("?");
        assertThat(reply((type, writer) -> ClusterReplies.shards(view, type, PLAIN, writer)))
                .contains("$8\r\nendpoint\r\n$8\r\n10.0.0.3")
                .doesNotContain("?");
    }

    @Test
    void givenNodesWithHostnames_whenTheyArePreferred_thenClientsAreSentToThem() {
        ClusterView view = view(SimCluster.configWithNames(false));

        assertThat(redirect(view, false)).isEqualTo("MOVED 16000 node-2.sim:7000");
        assertThat(reply((type, writer) -> ClusterReplies.slots(view, type, PLAIN, writer)))
                .contains("*4\r\n$10\r\nnode-2.sim\r\n:7000");
    }
}
