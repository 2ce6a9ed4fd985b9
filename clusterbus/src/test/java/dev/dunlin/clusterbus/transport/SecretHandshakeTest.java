// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretHandshakeTest {
    private static final String SECRET = "a secret that is long enough";

    private static EmbeddedChannel end(boolean inbound, String... secrets) {
        var channel = new EmbeddedChannel();
        channel.pipeline()
                .addLast(
                        new SecretHandshake(
                                inbound, new BusSecrets(List.of(secrets)), new SecureRandom()));
        channel.pipeline().fireChannelActive();
        channel.writeAndFlush(Unpooled.copiedBuffer("frame", ISO_8859_1));
        return channel;
    }

    private static String take(Queue<Object> messages) {
        var text = new StringBuilder();
        while (messages.poll() instanceof ByteBuf bytes) {
            text.append(bytes.toString(ISO_8859_1));
            bytes.release();
        }
        return text.toString();
    }

    /// {@return what `to` sends after it has got `text`, one byte at a time}
    private static String answer(EmbeddedChannel to, String text) {
        for (int i = 0; i < text.length() && to.isOpen(); i++) {
            to.writeInbound(Unpooled.buffer(1).writeByte(text.charAt(i)));
        }
        return take(to.outboundMessages());
    }

    @Test
    void givenASecretInCommon_whenBothHaveProvedIt_thenFramesPassButARecordingDoesNot()
            throws Exception {
        var caller = end(false, "old", SECRET);
        var listener = end(true, SECRET, "new");
        String greeting = answer(caller, "");
        String proof = answer(caller, answer(listener, greeting));
        answer(listener, answer(caller, answer(listener, proof)));

        assertThat(greeting + proof).doesNotContain(SECRET, "frame");
        assertThat(take(listener.inboundMessages())).isEqualTo("frame");
        assertThat(take(caller.inboundMessages())).isEqualTo("frame");

        var later = end(true, SECRET);
        assertThat(answer(later, greeting + proof + "frame")).hasSameSizeAs(greeting);
        assertThat(later.isOpen()).isFalse();
        assertThat(later.inboundMessages()).isEmpty();
    }

    @Test
    void givenAListenerThatEchoes_whenCalled_thenItGetsNoFrame() throws Exception {
        var caller = end(false, SECRET);

        assertThat(answer(caller, answer(caller, answer(caller, "")))).isEmpty();
        assertThat(caller.isOpen()).isFalse();
    }

    @Test
    void givenAComment_whenRead_thenItIsNoSecret(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("secret"), "# the secret of the bus\n" + SECRET + "\n");

        assertThat(BusSecrets.read(file).all()).containsExactly(SECRET);
    }

    @Test
    void givenNoSecretOrAShortOne_whenRead_thenItIsRefused(@TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("secret");
        for (String text : List.of("\n", "# put the secret of the bus here\n")) {
            Files.writeString(file, text);
            assertThatThrownBy(() -> BusSecrets.read(file)).hasMessageContaining("only comments");
        }
        Files.writeString(file, SECRET + "\nshort\n");
        assertThatThrownBy(() -> BusSecrets.read(file))
                .hasMessageContaining("at least 16 characters");
    }

    @Test
    void givenAMistake_whenReloaded_thenARemovedSecretEndsButNeverTheLast(@TempDir Path directory)
            throws IOException {
        var inUse = new BusSecrets(List.of("revoked" + SECRET, SECRET));
        Path file = Files.writeString(directory.resolve("secret"), SECRET + "\nshort\n");
        assertThat(inUse.salvage(file).all()).containsExactly(SECRET);

        Files.writeString(file, "# none\n");
        assertThat(inUse.salvage(file)).isEqualTo(inUse);
    }
}
