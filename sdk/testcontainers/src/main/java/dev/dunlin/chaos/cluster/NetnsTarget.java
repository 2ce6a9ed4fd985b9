// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/// Runs each node in its own network namespace, and joins them by one bridge.
/// Clients stay in the host's namespace, where each group has its own address.
///
/// ```
/// host: client addresses .1 .2 ...  --- veth ---  switch namespace: bridge  --- veth ---  node .101
///                                                                            --- veth ---  node .102 ...
/// ```
///
/// The bridge has its own namespace because container engines set the host's FORWARD policy to
/// DROP and send bridged frames through it. Names start with `dlc` and the run's id.
final class NetnsTarget extends LocalTarget {
    private final String prefix = "dlc" + run.id();
    private final String switchNamespace = prefix + "-sw";
    private final PacketFilters filters;

    NetnsTarget() {
        try {
            String subnet = PacketFilters.freeSubnet();
            String hostInterface = prefix + "-h";
            run.addInterface(hostInterface);
            run.addNamespace(switchNamespace);
            ip(
                    """
                    netns add %2$s
                    link add %1$s type veth peer name up0 netns %2$s
                    addr add %3$s.1/24 dev %1$s
                    link set %1$s up
                    """
                            .formatted(hostInterface, switchNamespace, subnet));
            ipIn(
                    switchNamespace,
                    "link add br0 type bridge\nlink set br0 up\nlink set up0 master br0 up\n");
            filters = new PacketFilters(subnet, hostInterface);
        } catch (HarnessException e) {
            run.close();
            throw e;
        }
    }

    @Override
    public String name() {
        return "netns";
    }

    @Override
    InetSocketAddress allocateAddress(String name) {
        return filters.addNode(name);
    }

    @Override
    NodeProcess createProcess(NodeSpec spec) {
        String host = spec.address().getHostString();
        String number = host.substring(host.lastIndexOf('.') + 1);
        String namespace = prefix + "-" + number;
        run.addNamespace(namespace);
        ip("netns add " + namespace + "\n");
        ipIn(
                switchNamespace,
                "link add p%1$s type veth peer name eth0 netns %2$s\nlink set p%1$s master br0 up\n"
                        .formatted(number, namespace));
        ipIn(namespace, "addr add " + host + "/24 dev eth0\nlink set eth0 up\nlink set lo up\n");
        Path path = Path.of("/run/netns", namespace);
        filters.setNamespace(spec.name(), path);
        return childProcess(spec, "nsenter", "--net=" + path);
    }

    @Override
    public InetAddress clientAddress(String group) {
        return filters.address(group);
    }

    @Override
    public Network network() {
        return filters;
    }

    private static void ip(String batch) {
        Shell.runWithInput(batch, "ip", "-batch", "-");
    }

    private static void ipIn(String namespace, String batch) {
        Shell.runWithInput(batch, "ip", "-n", namespace, "-batch", "-");
    }
}
