// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.clusterbus.BusConfig;
import dev.dunlin.clusterbus.ClusterBus;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.transport.BusTransport;
import dev.dunlin.clusterbus.transport.LinkGuard;
import dev.dunlin.testkit.Ports;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;

/// A member of a real cluster that has a bus and no data.
public final class BusNode implements AutoCloseable {
    public final FakeHost host = new FakeHost();
    private final int port;
    private final BusConfig config;
    private ClusterBus bus;

    /// Starts with the nodes.conf in `directory`, or as a new node when there is none.
    public BusNode(Path directory, long nodeTimeoutMs) throws Exception {
        List<Integer> ports = Ports.free(2);
        port = ports.get(0);
        var engine =
                EngineConfig.defaults(NodeAddress.of("127.0.0.1", port, ports.get(1)))
                        .withNodeTimeoutMs(nodeTimeoutMs);
        config =
                new BusConfig(
                        directory.resolve("nodes-" + port + ".conf"),
                        List.of(InetAddress.getLoopbackAddress()),
                        ports.get(1),
                        null,
                        0,
                        false,
                        LinkGuard.NONE,
                        engine);
        bus = ClusterBus.start(config, host, BusTransport.nio());
    }

    /// Gives the first three nodes equal shares of the slots, and lets the first meet all others.
    public static void formCluster(List<BusNode> nodes) {
        int primaries = Math.min(3, nodes.size());
        for (int i = 0; i < primaries; i++) {
            var slots = new SlotRange(16_384 * i / primaries, 16_384 * (i + 1) / primaries - 1);
            nodes.get(i).succeed(new ClusterCommand.AddSlots(List.of(slots)));
            nodes.get(i).execute(new ClusterCommand.SetConfigEpoch(i + 1));
        }
        for (BusNode node : nodes.subList(1, nodes.size())) {
            nodes.getFirst().meet(node.port(), node.busPort());
        }
    }

    /// Stops without telling the other nodes.
    public void stop() {
        bus.close();
    }

    /// Starts again from nodes.conf.
    public void resume() throws Exception {
        bus = ClusterBus.start(config, host, BusTransport.nio());
    }

    public ClusterBus bus() {
        return bus;
    }

    public BusConfig config() {
        return config;
    }

    public ClusterView view() {
        return bus.view();
    }

    public String id() {
        return view().myself().value();
    }

    public int port() {
        return port;
    }

    public int busPort() {
        return config.busPort();
    }

    public CommandResult execute(ClusterCommand command) {
        return bus.execute(command);
    }

    /// Executes a command that must answer OK.
    public void succeed(ClusterCommand command) {
        assertThat(execute(command)).isEqualTo(CommandResult.OK);
    }

    public void meet(int otherPort, int otherBusPort) {
        succeed(new ClusterCommand.Meet("127.0.0.1", otherPort, otherBusPort));
    }

    /// From now on its host says that it is connected to `primary`.
    public void reportLinkUp(NodeId primary, long offset) {
        host.status = new HostStatus(offset, primary, HostStatus.Link.UP, bus.clock().nowMs());
    }

    public int linkCount() {
        return bus.links().size();
    }

    /// Stops without telling the other nodes, and starts again from nodes.conf.
    public void restart() throws Exception {
        stop();
        resume();
    }

    @Override
    public void close() {
        bus.close();
    }
}
