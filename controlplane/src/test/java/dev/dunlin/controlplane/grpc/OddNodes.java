// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.OpenSlot;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Reply;
import dev.dunlin.controlplane.support.SupportBundle;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Changes the answers of nodes at random: fields are missing or have odd values, views contradict each other, and calls fail.
///
/// The names of the fields are those that a support bundle knows, so a new field is tried without a change here.
final class OddNodes {
    private static final List<String> FIELDS = names("info.txt");
    private static final List<String> SETTINGS = names("settings.txt");
    private static final List<String> VALUES =
            List.of(
                    ("|0|0|1|1|-1|2|16384|99999|2147483648|999999999999999999|-999999999999999999"
                                    + "|9223372036854775807|-9223372036854775808|99999999999999999999|1.5|NaN"
                                    + "|yes|no|ok|err|up|all|master|slave|lossless|standby|active|demoted"
                                    + "| |,|;|=|/|:|%|%s|%zz|9-3|0-16383|a=b|<b>|\"|'|\u001b[2J|ü|192.0.2.1:6379|"
                                    + "f".repeat(40))
                            .split("\\|", -1));

    /// Fields with an inner structure, which the simulated nodes lack.
    private static final Map<String, String> RECORDS =
            Map.of(
                    "service_0",
                            "received=1800000000000;since=1;service=archive;process=p;state=stalled;problem=error/a/b;restored=0;duration=0;keys=0",
                    "service_1",
                            "received=1800000000000;since=1;service=rehearsal;process=p;state=exited;restored=1;duration=1;keys=1",
                    "replica_dropped_0", "addr=192.0.2.2:6379,reason=spill_limit,detail=too far",
                    "flush_0", "time=1000 user=a addr=[::1]:1 db=2 command=flushall");

    private static final Pattern PART = Pattern.compile("[^,;=/:]+");

    private final NodeClient nodes;
    private final Random random;

    /// The chance of each change.
    private final double rate;

    private OddNodes(NodeClient nodes, Random random, double rate) {
        this.nodes = nodes;
        this.random = random;
        this.rate = rate;
    }

    static NodeClient around(NodeClient nodes, Random random, double rate) {
        var odd = new OddNodes(nodes, random, rate);
        return (NodeClient)
                Proxy.newProxyInstance(
                        NodeClient.class.getClassLoader(),
                        new Class<?>[] {NodeClient.class},
                        (_, method, arguments) -> odd.answer(method, arguments));
    }

    private @Nullable Object answer(Method method, Object[] arguments) throws Throwable {
        if (method.getParameterCount() == 0) {
            return method.invoke(nodes);
        }
        HostPort node = (HostPort) arguments[0];
        if (happens(0.1)) {
            throw new NodeException(node, any(List.of(NodeException.Reason.values())), any(VALUES));
        }
        try {
            return switch (method.getName()) {
                case "clusterNodes" -> view(nodes.clusterNodes(node));
                case "info" -> fields(nodes.info(node), FIELDS);
                case "clusterInfo" -> clusterInfo(node);
                case "call" -> random.nextBoolean() ? settings() : reply(3);
                case "ask" -> happens(2) ? reply(3) : method.invoke(nodes, arguments);
                case "pipeline" ->
                        happens(2)
                                ? ((List<?>) arguments[2]).stream().map(_ -> reply(3)).toList()
                                : method.invoke(nodes, arguments);
                default -> method.invoke(nodes, arguments);
            };
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    private Map<String, String> clusterInfo(HostPort node) throws NodeException {
        return fields(nodes.clusterInfo(node), happens(2) ? FIELDS : List.of());
    }

    private Map<String, String> fields(Map<String, String> real, List<String> more) {
        var fields = new TreeMap<>(real);
        if (happens(4)) {
            fields.putAll(RECORDS);
        }
        fields.keySet().removeIf(_ -> happens(1));
        fields.replaceAll((_, value) -> happens(2) ? changed(value) : value);
        more.stream()
                .filter(_ -> happens(2))
                .forEach(name -> fields.putIfAbsent(name, any(VALUES)));
        return happens(0.1) ? Map.of() : fields;
    }

    /// Cuts a value short, or replaces one of its parts.
    private String changed(String value) {
        var parts = PART.matcher(value).results().toList();
        if (parts.isEmpty() || random.nextInt(5) == 0) {
            return value.substring(0, random.nextInt(value.length() + 1));
        }
        var part = any(parts);
        return value.substring(0, part.start()) + any(VALUES) + value.substring(part.end());
    }

    private List<ClusterNode> view(List<ClusterNode> real) {
        return real.stream()
                .filter(_ -> !happens(0.2))
                .map(node -> happens(1) ? changed(node, any(real)) : node)
                .toList();
    }

    private ClusterNode changed(ClusterNode node, ClusterNode other) {
        NodeId id = random.nextBoolean() ? other.id() : new NodeId("e".repeat(40));
        int slot = random.nextInt(Slot.COUNT);
        int flag = 1 << random.nextInt(7);
        int change = random.nextInt(10);
        return new ClusterNode(
                node.id(),
                change == 0 ? null : change == 1 ? other.address() : node.address(),
                change == 2 ? any(VALUES) : node.hostname(),
                node.busPort(),
                change == 3
                        ? node.flags().with(flag)
                        : change == 4 ? node.flags().without(flag) : node.flags(),
                change == 5 ? null : change == 6 ? id : node.primary(),
                random.nextInt(10),
                random.nextBoolean(),
                change == 7 ? other.slots() : node.slots(),
                change < 8
                        ? node.openSlots()
                        : List.of(
                                change == 8
                                        ? new OpenSlot.Migrating(slot, id)
                                        : new OpenSlot.Importing(slot, id)));
    }

    private Reply settings() {
        return new Reply.Array(
                SETTINGS.stream()
                        .filter(_ -> !happens(1))
                        .flatMap(name -> Stream.of(name, any(VALUES)))
                        .<Reply>map(Reply.Text::new)
                        .toList());
    }

    private Reply reply(int depth) {
        return switch (random.nextInt(depth == 0 ? 4 : 8)) {
            case 0 -> new Reply.Nil();
            case 1 -> new Reply.Failed(any(List.of("NOPERM", "ERR unknown command", "")));
            case 2 -> new Reply.Whole(any(List.of(0L, 1L, -1L, Long.MAX_VALUE)));
            case 3 -> new Reply.Text(any(List.of("", "user ", "user default on ")) + any(VALUES));
            default ->
                    new Reply.Array(
                            IntStream.range(0, random.nextInt(8))
                                    .mapToObj(_ -> reply(depth - 1))
                                    .toList());
        };
    }

    private boolean happens(double factor) {
        return random.nextDouble() < factor * rate;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static List<String> names(String file) {
        try (InputStream in =
                Objects.requireNonNull(SupportBundle.class.getResourceAsStream(file))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .flatMap(line -> Stream.of(line.split(" ", -1)).skip(1))
                    .map(name -> name.replace('N', '0'))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
