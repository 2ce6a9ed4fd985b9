// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.UserCounters;
import dev.dunlin.controlplane.load.ShardUsage.HotKey;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Reply;
import dev.dunlin.controlplane.nodeclient.Round;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Measures the load of every primary, and the users of every node: it reads their counters when it is created, and again at [#end].
/// Each reading is one pipeline, because a node that is flooded with slow commands takes seconds for each round trip.
///
/// Thread: the caller's; it asks the nodes and blocks.
public final class LoadSample {
    public static final int WINDOW_MS_MIN = 100;

    /// clusterctl waits 30 s for a reply.
    public static final int WINDOW_MS_MAX = 20_000;

    /// HOTKEYS reports no more.
    public static final int KEYS_MAX = 64;

    /// A session of HOTKEYS ends by itself after this time, in case the control plane dies.
    private static final int SESSION_SECONDS = 30;

    private static final double MICROSECONDS = 1e6;

    private static final List<String> INFO = List.of("INFO", "default");
    private static final List<String> USERS = List.of("INFO", UserCounters.SECTION);
    private static final List<String> SLOTS = List.of("CLUSTER", "SLOT-LOAD");
    private static final List<String> SLOTS_WITH_MEMORY = List.of("CLUSTER", "SLOT-LOAD", "MEMORY");
    private static final List<String> STOP_SESSION = List.of("HOTKEYS", "STOP");
    private static final List<String> HOT_KEYS = List.of("HOTKEYS", "GET");

    /// The counters of a primary at one moment. Null for what it did not report.
    private record Reading(
            @Nullable Usage total,
            @Nullable Long dataBytes,
            @Nullable Map<Integer, Usage> slots,
            String problem) {}

    private final NodeClient client;
    private final Round round;
    private final LongSupplier clockNs;
    private final int keysMax;
    private final Map<HostPort, ClusterNode> primaries = new LinkedHashMap<>();

    /// For each primary and each replica that answers, the address of the primary.
    private final Map<HostPort, HostPort> primaryOf = new TreeMap<>();

    private final List<String> startSession;
    private final Map<HostPort, Answers> first;

    /// @param keysMax how many hot keys each primary is to find; 0 for none
    public LoadSample(
            NodeClient client,
            Round round,
            LongSupplier clockNs,
            ClusterSnapshot snapshot,
            int keysMax) {
        this.client = client;
        this.round = round;
        this.clockNs = clockNs;
        this.keysMax = keysMax;
        for (ClusterNode primary : snapshot.topology().primaries()) {
            if (primary.address() != null && (primary.isUsable() || !primary.slots().isEmpty())) {
                primaries.put(primary.address(), primary);
                primaryOf.put(primary.address(), primary.address());
                for (HostPort replica :
                        snapshot.answering(node -> primary.id().equals(node.primary()))) {
                    primaryOf.put(replica, primary.address());
                }
            }
        }
        startSession =
                List.of(
                        "HOTKEYS",
                        "START",
                        "METRICS",
                        "2",
                        "CPU",
                        "NET",
                        "COUNT",
                        Integer.toString(keysMax),
                        "DURATION",
                        Integer.toString(SESSION_SECONDS));
        first = round.ask(primaryOf.keySet(), this::begin);
    }

    /// The users come last here and first at the end, so that our own user is not charged for the other readings. Measuring memory
    /// takes long, so it comes before any counter is read.
    private Answers begin(HostPort node) {
        var commands = new ArrayList<List<String>>();
        if (primaries.containsKey(node)) {
            commands.addAll(List.of(SLOTS_WITH_MEMORY, INFO));
            if (keysMax > 0) {
                commands.add(startSession);
            }
        }
        commands.add(USERS);
        return Answers.ask(client, node, commands, clockNs);
    }

    private Answers finish(HostPort node) {
        var commands = new ArrayList<>(List.of(USERS));
        if (primaries.containsKey(node)) {
            commands.addAll(List.of(INFO, SLOTS));
            // If somebody else has a session running, its results are used.
            if (Objects.requireNonNull(first.get(node)).hasSucceeded(startSession)) {
                commands.add(STOP_SESSION);
            }
            if (keysMax > 0) {
                commands.add(HOT_KEYS);
            }
        }
        return Answers.ask(client, node, commands, clockNs);
    }

    /// {@return the load of each primary since the start, in the order of their slots}
    public List<ShardUsage> end() {
        Map<HostPort, Answers> last = round.ask(primaryOf.keySet(), this::finish);
        return primaries.keySet().stream()
                .map(node ->
                        usage(node, Objects.requireNonNull(last.get(node)), usersOf(node, last)))
                .toList();
    }

    private Map<HostPort, ShardUsage.Users> usersOf(HostPort primary, Map<HostPort, Answers> last) {
        var users = new TreeMap<HostPort, ShardUsage.Users>();
        last.forEach((node, answers) -> {
            if (primary.equals(primaryOf.get(node))) {
                users.put(
                        node, users(answers).since(users(Objects.requireNonNull(first.get(node)))));
            }
        });
        return users;
    }

    private ShardUsage usage(HostPort node, Answers last, Map<HostPort, ShardUsage.Users> users) {
        Answers earlier = Objects.requireNonNull(first.get(node));
        Reading before = read(earlier, SLOTS_WITH_MEMORY);
        Reading after = read(last, SLOTS);
        double seconds = Math.max(1, last.atNs() - earlier.atNs()) / 1e9;
        String problem = before.problem().isEmpty() ? after.problem() : before.problem();
        List<HotKey> keys = List.of();
        try {
            keys = keysMax == 0 ? keys : hotKeys(last.to(HOT_KEYS));
        } catch (NodeException e) {
            problem =
                    problem.isEmpty() ? "no hot keys: " + e.textOrMissingRight("hotkeys") : problem;
        }
        Map<Integer, Usage> slotsBefore = before.slots();
        Map<Integer, Usage> slots = slotsBefore == null ? null : after.slots();
        if (slotsBefore != null && slots != null) {
            slots.replaceAll((slot, counters) -> {
                Usage start = slotsBefore.getOrDefault(slot, Usage.NONE);
                return counters.perSecondSince(start, seconds).withMemory(start.memoryBytes());
            });
        }
        return new ShardUsage(
                Objects.requireNonNull(primaries.get(node)),
                before.total() == null || after.total() == null
                        ? Usage.NONE
                        : after.total().perSecondSince(before.total(), seconds),
                after.dataBytes(),
                users,
                slots,
                keys,
                problem);
    }

    private static UserReading users(Answers answers) {
        try {
            return UserReading.of(Info.parse(answers.to(USERS).string()), answers.atNs());
        } catch (NodeException _) {
            // The health checks report a node that does not answer.
            return new UserReading(0, Map.of(), "INFO has failed");
        }
    }

    private static Reading read(Answers answers, List<String> slotCommand) {
        Usage total = null;
        Long dataBytes = null;
        try {
            Map<String, String> info = Info.parse(answers.to(INFO).string());
            total =
                    new Usage(
                            (double) Info.number(info, "total_commands_processed", 0),
                            seconds(info, "used_cpu_user") + seconds(info, "used_cpu_sys"),
                            (double) Info.number(info, "total_net_input_bytes", 0),
                            (double) Info.number(info, "total_net_output_bytes", 0),
                            Info.keys(info),
                            Info.number(info, "used_memory", 0));
            long dataset = Info.number(info, "used_memory_dataset", -1);
            dataBytes = dataset < 0 ? null : dataset;
            return new Reading(total, dataBytes, slots(answers.to(slotCommand)), "");
        } catch (NodeException e) {
            return new Reading(
                    total,
                    dataBytes,
                    null,
                    e.reason() == NodeException.Reason.OTHER
                            ? answers.node()
                                    + " runs Redis or Valkey, which does not count commands by slot"
                            : e.text());
        }
    }

    private static double seconds(Map<String, String> info, String field) {
        String text = info.getOrDefault(field, "").strip();
        return text.matches("\\d+\\.?\\d*") ? Double.parseDouble(text) : 0;
    }

    private static Map<Integer, Usage> slots(Reply reply) {
        var slots = new TreeMap<Integer, Usage>();
        for (Reply row : reply.list()) {
            long[] numbers = row.list().stream().mapToLong(Reply::number).toArray();
            if (numbers.length >= 7 && numbers[0] >= 0 && numbers[0] < Slot.COUNT) {
                slots.put(
                        (int) numbers[0],
                        new Usage(
                                (double) numbers[1],
                                numbers[2] / MICROSECONDS,
                                (double) numbers[3],
                                (double) numbers[4],
                                numbers[5],
                                numbers[6]));
            }
        }
        return slots;
    }

    private static List<HotKey> hotKeys(Reply sessions) {
        var keys = new ArrayList<HotKey>();
        for (Reply session : sessions.list()) {
            Map<String, Reply> fields = session.fields();
            Reply none = new Reply.Nil();
            double perSecond =
                    fields.getOrDefault("sample-ratio", none).number()
                            * 1000.0
                            / Math.max(
                                    1,
                                    fields.getOrDefault("collection-duration-ms", none).number());
            Map<String, Reply> cpu = fields.getOrDefault("by-cpu-time-us", none).fields();
            Map<String, Reply> bytes = fields.getOrDefault("by-net-bytes", none).fields();
            Stream.concat(cpu.keySet().stream(), bytes.keySet().stream())
                    .distinct()
                    .forEach(name ->
                            keys.add(
                                    new HotKey(
                                            name,
                                            rate(cpu.get(name), perSecond / MICROSECONDS),
                                            rate(bytes.get(name), perSecond))));
        }
        return keys;
    }

    private static @Nullable Double rate(@Nullable Reply sum, double factor) {
        return sum == null ? null : sum.number() * factor;
    }
}
