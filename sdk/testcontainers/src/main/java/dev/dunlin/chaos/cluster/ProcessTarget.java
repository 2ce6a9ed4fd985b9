// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Runs nodes as processes on 127.0.0.1, each with its own port. Needs no privileges, but cannot cut links.
final class ProcessTarget extends LocalTarget {
    /// The cluster bus listens this far above the client port.
    private static final int BUS_OFFSET = 10_000;

    /// All ports of a node are below the range that the kernel assigns to clients, so a node gets them again after a restart.
    /// The tests of other modules, which may run at the same time, take the ports up to 18000.
    private static final int PORT_MIN = 18_001;

    private static final int PORT_MAX = 20_000;

    private final Set<Integer> ports = ConcurrentHashMap.newKeySet();

    @Override
    public String name() {
        return "process";
    }

    /// Another process may take the port before the node does. Then the node fails to start, which is a failure of the harness.
    @Override
    InetSocketAddress allocateAddress(String name) {
        return new SplittableRandom()
                .ints(200, PORT_MIN, PORT_MAX + 1)
                .filter(port ->
                        ports.add(port)
                                && isFree(port)
                                && isFree(port + BUS_OFFSET)
                                && isFree(ClusterSettings.primaryPortOf(port)))
                .mapToObj(port -> new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port))
                .findFirst()
                .orElseThrow(() -> new HarnessException("no free ports on loopback"));
    }

    @Override
    NodeProcess createProcess(NodeSpec spec) {
        return childProcess(spec);
    }

    @Override
    public @Nullable InetAddress clientAddress(String group) {
        return null;
    }

    @Override
    public Network network() {
        return new NoNetwork(
                "the nodes share the loopback interface; use the target netns or docker");
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
