// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import com.github.dockerjava.api.model.Network.Ipam;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;

/// Runs each node as a container, through Testcontainers. The daemon must run on this machine, and the image is never pulled.
///
/// The containers share one bridge network, where each client group has an alias address. Containers and network carry the
/// label `dunlin.chaos.run`, by which the run's watchdog removes them. Packet filters and disks need root.
public final class DockerTarget extends LocalTarget {
    private final String image;
    private final Map<String, String> labels = Map.of("dunlin.chaos.run", run.id());
    private final String networkId;
    private final PacketFilters filters;

    /// Creates the network for containers of this image.
    public DockerTarget(String image) {
        this.image = image;
        try {
            obstacle(image)
                    .ifPresent(reason -> {
                        throw new HarnessException(reason);
                    });
            String subnet = PacketFilters.freeSubnet();
            String bridge = "dlc" + run.id();
            run.addDocker(DockerClientFactory.instance().getTransportConfig().getDockerHost());
            networkId =
                    DockerClientFactory.instance()
                            .client()
                            .createNetworkCmd()
                            .withName(bridge)
                            .withLabels(labels)
                            .withOptions(Map.of("com.docker.network.bridge.name", bridge))
                            .withIpam(
                                    new Ipam()
                                            .withConfig(
                                                    new Ipam.Config()
                                                            .withSubnet(subnet + ".0/24")
                                                            .withGateway(subnet + ".1")))
                            .exec()
                            .getId();
            filters = new PacketFilters(subnet, bridge);
        } catch (RuntimeException e) {
            run.close();
            throw new HarnessException("cannot use Docker: " + e.getMessage(), e);
        }
    }

    /// {@return the property `dunlin.image`, else the variable `DUNLIN_IMAGE`, else `dunlin:test`}
    public static String defaultImage() {
        return System.getProperty(
                "dunlin.image", System.getenv().getOrDefault("DUNLIN_IMAGE", "dunlin:test"));
    }

    /// {@return why this machine cannot run containers of the image; empty if it can}
    static Optional<String> obstacle(String image) {
        if (!Shell.attempt("", "docker", "version").succeeded()) {
            return Optional.of("no Docker daemon answers; bin/lib/with-docker COMMAND starts one");
        }
        return Shell.attempt("", "docker", "image", "inspect", image).succeeded()
                ? Optional.empty()
                : Optional.of(
                        "Docker has no image "
                                + image
                                + "; build it with deploy/docker/build-image --tag "
                                + image);
    }

    @Override
    public String name() {
        return "docker";
    }

    @Override
    InetSocketAddress allocateAddress(String name) {
        return filters.addNode(name);
    }

    @Override
    NodeProcess createProcess(NodeSpec spec) {
        if (!spec.settings().options().launcher().isEmpty()) {
            throw new HarnessException(
                    "a launcher cannot run in a container; use the target process or netns");
        }
        return new ContainerProcess(
                spec,
                image,
                labels,
                networkId,
                namespace -> filters.setNamespace(spec.name(), namespace));
    }

    @Override
    public @Nullable InetAddress clientAddress(String group) {
        return capabilities().contains(Capability.CLIENT_GROUPS) ? filters.address(group) : null;
    }

    @Override
    public Network network() {
        return capabilities().contains(Capability.PARTITION)
                ? filters
                : new NoNetwork(PacketFilters.obstacle().orElse("iptables fails"));
    }
}
