// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.discovery.Leads;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.controlplane.v1.Plan;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// A control plane inside the calling process, for clusters that have none of their own. Other
/// modules may use this class, the generated stubs and the readers of passwords and tokens, and
/// nothing else of this module.
///
/// It has the same services, reached through [#channel]. Its journal is in the given directory. An
/// interrupted workflow continues only when a caller watches it, so other calls run no step.
public final class InProcessControlPlane implements AutoCloseable {
    private final ControlPlane controlPlane;
    private final ManagedChannel channel;

    private InProcessControlPlane(ControlPlane controlPlane, ManagedChannel channel) {
        this.controlPlane = controlPlane;
        this.channel = channel;
    }

    /// Starts it over the cluster that one of `seeds` (`HOST:PORT`) belongs to.
    ///
    /// Throws `IllegalArgumentException` for a seed that is not an address, and [IOException] when
    /// another control plane uses the directory.
    public static InProcessControlPlane start(
            Path dataDirectory, List<String> seeds, NodeLogin login, Leads leads)
            throws IOException {
        var addresses = new ArrayList<HostPort>();
        for (String seed : seeds) {
            HostPort address = HostPort.parse(seed);
            if (address == null) {
                throw new IllegalArgumentException("not HOST:PORT: " + seed);
            }
            addresses.add(address);
        }
        String name = "dunlin-" + UUID.randomUUID();
        var controlPlane = ControlPlane.inProcess(name, dataDirectory, addresses, login, leads);
        return new InProcessControlPlane(
                controlPlane, InProcessChannelBuilder.forName(name).build());
    }

    /// {@return the channel to its services}
    public Channel channel() {
        return channel;
    }

    /// {@return the plan that stores the settings and users of a backup, except those with these names} A refusal is thrown as by a call.
    public Plan planRestore(byte[] content, List<String> except) {
        return controlPlane.configuration().planRestore(content, except);
    }

    /// Stops it.
    @Override
    public void close() {
        channel.shutdownNow();
        controlPlane.close();
    }
}
