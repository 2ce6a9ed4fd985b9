// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.cli.base.ClientCredentials;
import dev.dunlin.cli.base.Connection;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// A control plane that has only the services that a test gives it.
public final class OneService implements AutoCloseable {
    private final Server server;

    public OneService(BindableService... services) throws IOException {
        var builder =
                NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        for (BindableService service : services) {
            builder.addService(service);
        }
        server = builder.build().start();
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    public Connection connect() {
        return Connection.toServer(address(), ClientCredentials.NONE);
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
