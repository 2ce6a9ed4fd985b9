// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.link.NoLink;
import dev.dunlin.node.command.session.Client;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlowReadersTest {
    private static final class CountingLink extends NoLink {
        long waitingBytes;
        int checks;

        @Override
        public void limitOutput() {
            checks++;
        }

        @Override
        public long outputBufferBytes() {
            return waitingBytes;
        }
    }

    @Test
    void givenNoNewOutput_whenTicksPass_thenAClientIsCheckedUntilItHasReadAll() {
        var link = new CountingLink();
        var client = new Client(1, link, 0, true);
        var readers = new SlowReaders(() -> List.of(client));

        link.waitingBytes = 100;
        readers.check(100);
        readers.check(100);
        link.waitingBytes = 0;
        readers.check(100);
        assertThat(link.checks).isEqualTo(3);

        readers.check(100);
        assertThat(link.checks).isEqualTo(3);

        readers.check(105);
        assertThat(link.checks).isEqualTo(4);
    }
}
