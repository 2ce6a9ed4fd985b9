// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.console;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.v1.ConsoleSession;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Objects;

/// Says how `clusterctl` reaches this control plane, for the commands that the console shows.
///
/// The browser's address is not used, because behind a proxy or a tunnel the same host may lead to another cluster.
public final class ConsoleRoute {
    private ConsoleRoute() {}

    /// {@return a session that has only the route} It may wait for DNS.
    ///
    /// @param grpcPort the bound one
    public static ConsoleSession of(ConsoleOptions options, int grpcPort, boolean tls) {
        InetSocketAddress server = options.server();
        return ConsoleSession.newBuilder()
                .setLocalDirectory(Objects.toString(options.localDirectory(), ""))
                .setServer(
                        HostPort.text(
                                host(server), server.getPort() == 0 ? grpcPort : server.getPort()))
                .setTls(tls)
                .build();
    }

    private static String host(InetSocketAddress grpc) {
        try {
            return !grpc.isUnresolved() && grpc.getAddress().isAnyLocalAddress()
                    ? InetAddress.getLocalHost().getCanonicalHostName()
                    : grpc.getHostString();
        } catch (UnknownHostException _) {
            // This name never resolves, so a command with it fails until it is corrected.
            return "host.invalid";
        }
    }
}
