// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// A /24 subnet whose nodes each have a network namespace, and the iptables rules in those namespaces.
///
/// Each filter is one chain. It is called from INPUT of the receiving node, or from OUTPUT of the sending node when the
/// receiver is a client. The host's rules are never changed.
///
/// Address .1 is [Network#HOST], client groups follow, and nodes start at .101. Thread: any.
final class PacketFilters implements Network {
    static final int NODE_PORT = 7000;
    private static final int BUS_PORT = NODE_PORT + 10_000;
    private static final int CLIENTS_MAX = 100;
    private static final int NODES_MAX = 150;

    private final String subnet;
    private final String hostInterface;
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final Map<String, Path> namespaces = new ConcurrentHashMap<>();
    private final Set<Chain> chains = ConcurrentHashMap.newKeySet();
    private final AtomicInteger clients = new AtomicInteger(1);
    private final AtomicInteger nodes = new AtomicInteger();
    private int filters;

    /// @param subnet the first three numbers of its addresses
    /// @param hostInterface the host's interface in the subnet
    PacketFilters(String subnet, String hostInterface) {
        this.subnet = subnet;
        this.hostInterface = hostInterface;
        addresses.put(HOST, subnet + ".1");
    }

    /// {@return a subnet of 198.18.0.0/15 without a route; that range is reserved for tests of network devices}
    static String freeSubnet() {
        String routes = Shell.attempt("", "ip", "route", "show", "table", "all").output();
        return new SplittableRandom()
                .ints(100, 0, 512)
                .mapToObj(number -> "198." + (18 + number / 256) + "." + number % 256)
                .filter(candidate -> !routes.contains(candidate + "."))
                .findFirst()
                .orElseThrow(() -> new HarnessException("no free subnet of 198.18.0.0/15"));
    }

    /// {@return why this process cannot filter packets; empty if it can}
    static Optional<String> obstacle() {
        return Shell.needsRoot(
                        "a packet filter",
                        "ip",
                        "nsenter",
                        "unshare",
                        "iptables-restore",
                        "iptables-save")
                .or(() -> refusal("-j DROP"));
    }

    /// {@return what packet filters can do on this machine}
    static Set<Capability> capabilities() {
        if (obstacle().isPresent()) {
            return Set.of();
        }
        return refusal("-j NFQUEUE --queue-bypass").isPresent()
                ? Set.of(Capability.PARTITION, Capability.CLIENT_GROUPS)
                : Set.of(Capability.PARTITION, Capability.CLIENT_GROUPS, Capability.PACKET_DELAY);
    }

    /// Tries a rule in a network namespace that ends with the command.
    private static Optional<String> refusal(String rule) {
        Shell.Result result =
                Shell.attempt(
                        "*filter\n-A INPUT " + rule + "\nCOMMIT\n",
                        "unshare",
                        "--net",
                        "iptables-restore",
                        "-w",
                        "-n");
        return result.succeeded()
                ? Optional.empty()
                : Optional.of("iptables-restore: " + result.output().strip());
    }

    /// {@return the address of a new node}
    InetSocketAddress addNode(String name) {
        int number = nodes.incrementAndGet();
        if (number > NODES_MAX) {
            throw new HarnessException("more than " + NODES_MAX + " nodes");
        }
        String host = subnet + "." + (CLIENTS_MAX + number);
        addresses.put(name, host);
        return new InetSocketAddress(host, NODE_PORT);
    }

    void setNamespace(String node, Path namespace) {
        namespaces.put(node, namespace);
    }

    /// {@return the address of a party; an unknown name becomes a client group with an alias on the host's interface}
    InetAddress address(String party) {
        return InetAddress.ofLiteral(
                addresses.computeIfAbsent(
                        party,
                        _ -> {
                            int number = clients.incrementAndGet();
                            if (number > CLIENTS_MAX) {
                                throw new HarnessException(
                                        "more than " + CLIENTS_MAX + " client groups");
                            }
                            Shell.run(
                                    "ip",
                                    "addr",
                                    "add",
                                    subnet + "." + number + "/24",
                                    "dev",
                                    hostInterface);
                            return subnet + "." + number;
                        }));
    }

    @Override
    public synchronized Filter apply(Set<Link> links, Channel channel, Action action) {
        var chain = new Chain("CHAOS-" + ++filters);
        Map<Path, StringBuilder> rules = new HashMap<>();
        for (Link link : links) {
            Path receiver = namespaces.get(link.to());
            Path namespace = receiver != null ? receiver : namespaces.get(link.from());
            if (namespace == null
                    || link.from().equals(link.to())
                    || link.from().equals(NodeProbe.GROUP)
                    || link.to().equals(NodeProbe.GROUP)) {
                continue;
            }
            String match =
                    "-A %s -s %s -d %s "
                            .formatted(
                                    chain.name,
                                    address(link.from()).getHostAddress(),
                                    address(link.to()).getHostAddress());
            for (String ports : ports(channel)) {
                rules.computeIfAbsent(namespace, _ -> new StringBuilder())
                        .append(match + ports + verdict(action) + "\n");
            }
        }
        // A delayed packet skips the rules that follow, so delays come last.
        String head =
                ":%1$s - [0:0]\n%2$s INPUT -j %1$s\n%2$s OUTPUT -j %1$s\n"
                        .formatted(chain.name, action instanceof Action.Delay ? "-A" : "-I");
        chains.add(chain);
        try {
            // All at once: between the first node and the last, the network has a fault that nobody
            // asked for.
            Parallel.forEach(
                    rules.keySet(),
                    namespace -> {
                        if (action instanceof Action.Delay(Duration time)) {
                            chain.delays.add(new PacketDelay(namespace, filters, time));
                        }
                        restore(namespace, head + rules.get(namespace));
                        chain.installed.add(namespace);
                    });
        } catch (HarnessException e) {
            chain.remove();
            throw e;
        }
        return chain;
    }

    @Override
    public void clear() {
        chains.forEach(Chain::remove);
    }

    private static List<String> ports(Channel channel) {
        int port = channel == Channel.BUS ? BUS_PORT : NODE_PORT;
        return channel == Channel.ALL
                ? List.of("-p tcp")
                : List.of("-p tcp --sport " + port, "-p tcp --dport " + port);
    }

    private String verdict(Action action) {
        return switch (action) {
            case Action.Drop(double probability) -> sample(probability) + " -j DROP";
            case Action.Reset(double probability) ->
                    " --tcp-flags SYN,RST NONE"
                            + sample(probability)
                            + " -j REJECT --reject-with tcp-reset";
            case Action.Delay _ -> " -j NFQUEUE --queue-bypass --queue-num " + (filters & 0xffff);
        };
    }

    private static String sample(double probability) {
        return probability >= 1
                ? ""
                : String.format(
                        Locale.ROOT, " -m statistic --mode random --probability %.6f", probability);
    }

    private static void restore(Path namespace, String rules) {
        Shell.runWithInput(
                "*filter\n" + rules + "COMMIT\n",
                "nsenter",
                "--net=" + namespace,
                "iptables-restore",
                "-w",
                "-n");
    }

    private final class Chain implements Filter {
        private final String name;
        private final Set<Path> installed = ConcurrentHashMap.newKeySet();
        private final Set<PacketDelay> delays = ConcurrentHashMap.newKeySet();
        private final AtomicLong packets = new AtomicLong();

        Chain(String name) {
            this.name = name;
        }

        @Override
        public long remove() {
            synchronized (PacketFilters.this) {
                try {
                    Parallel.forEach(List.copyOf(installed), this::removeFrom);
                } finally {
                    delays.forEach(PacketDelay::close);
                }
                chains.remove(this);
                return packets.get();
            }
        }

        private void removeFrom(Path namespace) {
            String saved =
                    Shell.run(
                            "nsenter", "--net=" + namespace, "iptables-save", "-c", "-t", "filter");
            restore(
                    namespace,
                    "-D INPUT -j %1$s\n-D OUTPUT -j %1$s\n-F %1$s\n-X %1$s\n".formatted(name));
            installed.remove(namespace);
            // A rule is saved as "[PACKETS:BYTES] -A CHAIN ...".
            saved.lines()
                    .filter(line -> line.contains("] -A " + name + " "))
                    .forEach(line ->
                            packets.addAndGet(
                                    Long.parseLong(line.substring(1, line.indexOf(':')))));
        }
    }
}
