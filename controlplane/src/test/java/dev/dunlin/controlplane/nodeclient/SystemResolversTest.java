// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.names.HostNames;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SystemResolversTest {
    @Test
    void givenANodeOnOnlyTheSecondAddress_whenItsNameIsResolved_thenThatOneIsChosen()
            throws Exception {
        InetAddress second = InetAddress.ofLiteral("127.0.0.1");
        var names = new HostNames(_ -> List.of(InetAddress.ofLiteral("::1"), second), 1);
        try (var node = new ServerSocket(0, 9, second);
                var resolvers = new SystemResolvers(names, Duration.ofMinutes(1))) {
            var name = InetSocketAddress.createUnresolved("two.example", node.getLocalPort());

            assertThat(resolvers.getResolver(GlobalEventExecutor.INSTANCE).resolve(name).get())
                    .isEqualTo(node.getLocalSocketAddress());
        }
    }
}
