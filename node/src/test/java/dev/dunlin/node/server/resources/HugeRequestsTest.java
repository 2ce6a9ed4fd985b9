// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.server.Families;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.resources.HugeRequests.Size;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// No client can end or hang a node. Every command of the table gets huge numbers, arguments and argument counts, and crowds of clients collect state,
/// on a node with a heap of 64 MB, notifications, tracking, the append-only file and a replica.
///
/// `-Xmx5g -Dhuge.seconds=1800 -Dseed=N` makes another, longer run. `-Dhuge.only=REGEX` chooses commands and crowds by name, `-Dhuge.verbose=true` prints each step.
@SystemTest
class HugeRequestsTest {
    private static final long SECONDS = Repetition.of("huge.seconds", 1, 60);
    private static final String ONLY = System.getProperty("huge.only", ".*");
    private static final int COSTLY_ONE_IN = Repetition.of(10, 3);
    private static final int STEP_SECONDS_MAX = 300;
    private static final int ELEMENTS = SECONDS > 600 ? 400_000 : Repetition.of(30_000, 60_000);
    private static final List<Size> SIZES = List.of(Size.values());
    private static final long USED_BYTES_MAX = 600 << 20;
    private static final List<String> JVM =
            List.of(
                    "-Xmx64m",
                    // With the first compiler alone, DEBUG DIGEST of this data takes a minute.
                    "-XX:TieredStopAtLevel=4",
                    "-XX:+UseSerialGC",
                    "-XX:MaxDirectMemorySize=1g",
                    "-XX:+ExitOnOutOfMemoryError");

    /// These end the node or change its role because an operator says so. FLUSHALL runs only at the start, because making the values takes long.
    private static final Set<String> LEFT_OUT =
            Set.of("shutdown", "replicaof", "slaveof", "failover", "flushall");

    /// These may never answer, so their clients are left waiting.
    private static final Set<String> WAITING =
            Set.of("wait", "waitaof", "sync", "psync", "monitor");

    private static final Pattern BULK = Pattern.compile("\\$([^ \\]]*)");

    @TempDir private Path dir;

    private final Random random = new Random(Seeds.LONG_RUN);
    private final CommandShapes shapes = new CommandShapes();
    private final List<Command> commands =
            new CommandTable(Families.all())
                    .allRows().stream()
                            .filter(row -> !row.isContainer() && !LEFT_OUT.contains(row.name()))
                            .toList();
    private final Deque<String> lastSteps = new ArrayDeque<>();
    private final List<Flood> waiting = new ArrayList<>();
    private final Map<String, Flood> listeners = new TreeMap<>();
    private final List<ServerProcess> nodes = new ArrayList<>();
    private int steps;

    @Test
    void givenTheCommandTable_whenRequestsAreMade_thenTheSyntaxOfEachCommandIsKnown() {
        assertThat(
                        commands.stream()
                                .filter(row ->
                                        shapes.of(row.name()) == null
                                                && row.arity()
                                                        != row.name().split("\\|", -1).length)
                                .map(Command::name))
                .as("commands that need a line in CommandShapes")
                .allMatch(name -> name.startsWith("cluster|"));
    }

    @Test
    @Timeout(value = 24, unit = TimeUnit.HOURS) // Each step has its own deadline.
    void givenASmallHeap_whenClientsAskForTooMuch_thenNodeAndReplicaGoOnWithEqualData()
            throws Exception {
        try (var primary = start("--appendonly", "yes", "--auto-aof-rewrite-min-size", "1gb");
                var replica = start("--replicaof", "127.0.0.1", Integer.toString(primary.port()))) {
            replica.awaitLink();
            step("make values", this::makeValues);
            long deadlineNs = System.nanoTime() + Duration.ofSeconds(SECONDS).toNanos();
            for (int round = 0; System.nanoTime() < deadlineNs; round++) {
                runRound(round, deadlineNs);
                compare();
            }
            System.out.println(
                    "HugeRequestsTest: seed " + Seeds.LONG_RUN + ", " + steps + " steps");
            assertThat(primary.log() + replica.log()).doesNotContain("reason=internal_error");
        } finally {
            waiting.forEach(Flood::close);
            listeners.values().forEach(Flood::close);
        }
    }

    private ServerProcess start(String... more) throws IOException {
        nodes.add(
                ServerProcess.standalone(
                        JVM,
                        dir,
                        "--notify-keyspace-events KEAocSTIV",
                        "--enable-debug-command yes",
                        "--maxmemory 3gb",
                        more));
        return nodes.getLast();
    }

    private ServerProcess primary() {
        return nodes.getFirst();
    }

    private Flood client() {
        return Flood.reading(primary().port());
    }

    /// Runs each command once, with crowds in between. A short run makes most requests cheap, so that it reaches all commands.
    private void runRound(int round, long deadlineNs) {
        List<Command> order =
                new ArrayList<>(commands.stream().filter(row -> row.name().matches(ONLY)).toList());
        Collections.shuffle(order, random);
        List<Map.Entry<String, Runnable>> crowds = new ArrayList<>(crowds().entrySet());
        crowds.removeIf(crowd -> !crowd.getKey().matches(ONLY));
        Collections.shuffle(crowds, random);
        for (int i = 0;
                (i < order.size() || !crowds.isEmpty())
                        && (round == 0 || System.nanoTime() < deadlineNs);
                i++) {
            if (i < order.size()) {
                boolean cheap = SECONDS <= 60 && round == 0 && random.nextInt(COSTLY_ONE_IN) > 0;
                run(order.get(i), cheap ? Size.NUMBERS : SIZES.get(random.nextInt(SIZES.size())));
            }
            if (i % 25 == 0 && !crowds.isEmpty()) {
                Map.Entry<String, Runnable> crowd = crowds.removeLast();
                step(
                        crowd.getKey(),
                        () -> {
                            crowd.getValue().run();
                            return "";
                        });
            }
        }
    }

    private void run(Command command, Size size) {
        var shape =
                Objects.requireNonNullElse(
                        shapes.of(command.name()), new CommandShapes.All(List.of()));
        List<String> words =
                new HugeRequests(random, command, shape, size, nodes.getLast().port()).words();
        String before =
                List.of("PING", "PING", "HELLO 3", "CLIENT TRACKING ON", "MULTI", "EVAL")
                        .get(random.nextInt(6));
        String shown =
                words.stream()
                        .limit(12)
                        .map(word ->
                                word.length() > 120
                                        ? word.substring(0, 60) + "<" + word.length() + ">"
                                        : word)
                        .collect(
                                Collectors.joining(
                                        " ", before + "; ", " (" + words.size() + " words)"));
        step(
                shown,
                () -> {
                    restoreValues(words);
                    Flood client = client();
                    if (before.equals("EVAL") && words.size() < 5000) {
                        words.addAll(0, List.of("EVAL", "return redis.pcall(unpack(ARGV))", "0"));
                    } else if (!before.equals("EVAL")) {
                        client.add(before);
                    }
                    client.add(words);
                    if (before.equals("MULTI")) {
                        client.add("EXEC");
                    } else if (command.has(Flag.BLOCKING) || WAITING.contains(command.name())) {
                        waiting.add(client.send());
                        return "";
                    }
                    return client.finish();
                });
    }

    /// Runs one step with a deadline, and checks that both nodes answer after it.
    private void step(String name, Supplier<String> work) {
        steps++;
        lastSteps.addLast(name);
        if (lastSteps.size() > 8) {
            lastSteps.removeFirst();
        }
        long startNs = System.nanoTime();
        try {
            String replies =
                    CompletableFuture.supplyAsync(
                                    () -> {
                                        listen();
                                        String first = work.get();
                                        nodes.forEach(this::awaitAnswer);
                                        tidy();
                                        return first;
                                    },
                                    Thread::startVirtualThread)
                            .get(STEP_SECONDS_MAX, TimeUnit.SECONDS);
            if (Boolean.getBoolean("huge.verbose")) {
                System.out.println(
                        (System.nanoTime() - startNs) / 1_000_000
                                + " ms "
                                + name
                                + " -> "
                                + replies.replaceAll("[^ -~]+", " "));
            }
        } catch (ExecutionException | TimeoutException | InterruptedException e) {
            throw new AssertionError(report(), e);
        }
    }

    private String report() {
        var text =
                new StringBuilder(
                        "seed "
                                + Seeds.LONG_RUN
                                + ", step "
                                + steps
                                + "; the last steps:\n"
                                + String.join("\n", lastSteps));
        for (ServerProcess node : nodes) {
            List<String> log =
                    node.log()
                            .lines()
                            .filter(line -> !line.contains("client evicted"))
                            .map(line -> line.substring(0, Math.min(200, line.length())))
                            .toList();
            text.append("\n\n")
                    .append(node.equals(primary()) ? "primary" : "replica")
                    .append(node.hasEnded() ? " has ENDED:\n" : " runs:\n");
            text.append(String.join("\n", log.subList(Math.max(0, log.size() - 40), log.size())));
        }
        return text.toString();
    }

    private void awaitAnswer(ServerProcess node) {
        Await.until(
                "it answers",
                STEP_SECONDS_MAX * 1000L,
                () -> {
                    assertThat(node.hasEnded()).as("%s has ended", node).isFalse();
                    // A replica that loads a full sync is well.
                    return !node.ask("PING").startsWith("-BUSY");
                });
    }

    /// Keeps a subscriber of all notifications and a client that tracks all keys connected.
    private void listen() {
        listeners.values().stream().filter(Flood::hasEnded).forEach(Flood::close);
        listeners.values().removeIf(Flood::hasEnded);
        for (String command : List.of("PSUBSCRIBE *", "CLIENT TRACKING ON BCAST")) {
            listeners.computeIfAbsent(command, _ -> client().add("HELLO 3").add(command).send());
        }
    }

    /// Keeps the machine's memory and the time of later steps within bounds.
    private void tidy() {
        if (waiting.size() > 3) {
            waiting.removeFirst().close();
        }
        String memory = client().add("INFO memory").finish();
        long usedBytes =
                memory.lines()
                        .filter(line -> line.startsWith("used_memory:"))
                        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                        .sum();
        if (usedBytes > USED_BYTES_MAX) {
            client().add("FLUSHDB SYNC").add("SELECT 2").add("FLUSHDB SYNC").finish();
        }
    }

    private void compare() {
        step(
                "compare",
                () -> {
                    waiting.forEach(Flood::close);
                    waiting.clear();
                    ServerProcess replica = nodes.getLast();
                    deleteTDigests();
                    // Keys may expire between the two digests.
                    Await.until(
                            "the replica has the primary's data",
                            (STEP_SECONDS_MAX - 10) * 1000L,
                            () ->
                                    replica.info("master_link_status").equals("up")
                                            && replica.info("master_repl_offset")
                                                    .equals(primary().info("master_repl_offset"))
                                            && digest(replica).equals(digest(primary())));
                    return addTDigests(client().add("SELECT 7")).finish();
                });
    }

    /// A read or a save merges the nodes of a t-digest on that node alone, as in RedisBloom, so the bytes of two equal ones differ.
    /// No script does this, because the node may refuse one while its heap is full of what the crowds have left.
    private void deleteTDigests() {
        try (var client = new RawConnection(primary().port())) {
            for (int database = 0; database < 16; database++) {
                client.call("SELECT", Integer.toString(database));
                String cursor = "0";
                do {
                    List<String> found =
                            BULK.matcher(
                                            client.call(
                                                    "SCAN",
                                                    cursor,
                                                    "COUNT",
                                                    "1000",
                                                    "TYPE",
                                                    "TDIS-TYPE"))
                                    .results()
                                    .map(bulk -> bulk.group(1))
                                    .toList();
                    cursor = found.getFirst();
                    found.stream()
                            .skip(1)
                            .forEach(key -> assertThat(client.call("DEL", key)).startsWith(":"));
                } while (!cursor.equals("0"));
            }
        }
    }

    private static String digest(ServerProcess node) {
        String digest = Flood.reading(node.port()).add("DEBUG DIGEST").finish();
        return digest.matches("(?s)\\+[0-9a-f]{40}.*") ? digest : "none from " + node;
    }

    // Values. The originals are in database 7, which no request names.

    private void restoreValues(List<String> words) {
        Flood client = client().add("SELECT 7");
        words.stream()
                .limit(8)
                .filter(word -> word.matches("[a-z]{2,11}:(small|many|long)"))
                .forEach(key -> client.add("COPY " + key + " " + key + " DB 0"));
        client.finish();
    }

    private String makeValues() {
        Flood c = client().add("FLUSHALL").add("SELECT 7");
        String wide = "x".repeat(1_500_000);
        fill(c, "small", 1, 10, "");
        fill(c, "many", ELEMENTS / 1000, 1000, "");
        fill(c, "long", 6, 1, wide);
        c.add(List.of("JSON.SET", "json:small", "$", "{\"a\":[1,true,\"s\"]}"));
        c.add(List.of("JSON.SET", "json:many", "$", "[" + "[1],".repeat(ELEMENTS / 2) + "true]"));
        c.add(List.of("JSON.SET", "json:long", "$", "[\"" + wide + "\"]"));
        c.add(
                List.of(
                        "FUNCTION",
                        "LOAD",
                        "REPLACE",
                        "#!lua name=echo\nredis.register_function{function_name='echo', flags={'no-writes'}, callback=function(keys, args) return args end}"));
        return addTDigests(c).finish();
    }

    private static Flood addTDigests(Flood c) {
        for (String size : List.of("small", "many", "long")) {
            c.add(
                    "TDIGEST.CREATE tdigest:"
                            + size
                            + (size.equals("long") ? " COMPRESSION 50000" : ""));
            c.add(
                    "TDIGEST.ADD tdigest:" + size,
                    size.equals("small") ? 10 : 20_000,
                    Integer::toString);
        }
        return c;
    }

    private static void fill(Flood c, String size, int batches, int each, String padding) {
        String key = ":" + size;
        int count = batches * each;
        c.add("SETRANGE string" + key + " " + (padding.isEmpty() ? count / 20 : 30_000_000) + " 1");
        c.add("BF.RESERVE bf" + key + " 0.01 " + (padding.isEmpty() ? count : 5_000_000));
        c.add("CF.RESERVE cf" + key + " " + (padding.isEmpty() ? count : 5_000_000));
        c.add("CMS.INITBYDIM cms" + key + " " + count + " 5");
        c.add("TOPK.RESERVE topk" + key + " " + Math.min(count, 500));

        c.add("XGROUP CREATE stream" + key + " group 0 MKSTREAM");
        for (int batch = 0; batch < batches; batch++) {
            int first = batch * each;
            c.add("HSET hash" + key, each, i -> (first + i) + padding + " v");
            c.add("RPUSH list" + key, each, i -> i % 2 + padding);
            c.add("ARINSERT array" + key, each, i -> i + padding);
            c.add("SADD set" + key, each, i -> (first + i) + padding);
            c.add("ZADD sortedset" + key, each, i -> (first + i) + " " + (first + i) + padding);
            c.add("GEOADD geo" + key, each, i -> "1." + i + " 1 " + (first + i) + padding);
            c.addEach(
                    each / 2 + 1,
                    i -> "XADD stream" + key + " " + (first + i + 1) + "-1 f v" + padding);
            if (batch < 6) {
                c.add("PFADD hyperloglog" + key, each, Integer::toString);
                c.add("TOPK.ADD topk" + key, each, i -> (first + i) + padding);

                c.addEach(
                        each / 10 + 1,
                        i ->
                                "VADD vector"
                                        + key
                                        + " VALUES 4 1 "
                                        + i
                                        + " "
                                        + first
                                        + " 2 "
                                        + (first + i)
                                        + padding);
            }
        }
        c.add("XREADGROUP GROUP group 0 COUNT " + (count / 4 + 1) + " STREAMS stream" + key + " >");
    }

    // Crowds, and single clients that go on and on

    private Map<String, Runnable> crowds() {
        Map<String, Runnable> all = new TreeMap<>();
        int keys = List.of(200_000, 400_000, 1_000_000).get(random.nextInt(SECONDS > 60 ? 3 : 1));
        all.put(
                "crowd watches",
                () -> crowd(1000, c -> c.add("WATCH", 300, _ -> "w" + random.nextInt())));
        all.put(
                "crowd waits",
                () ->
                        crowd(
                                2000,
                                c ->
                                        c.add(
                                                "BLPOP",
                                                101,
                                                i -> i == 100 ? "0" : "b" + random.nextInt())));
        all.put(
                "crowd subscribes",
                () -> crowd(2000, c -> c.add("SUBSCRIBE news", 50, _ -> "c" + random.nextInt())));
        all.put(
                "crowd tracks",
                () ->
                        crowd(
                                2000,
                                c ->
                                        c.add("HELLO 3")
                                                .add("CLIENT TRACKING ON")
                                                .add(
                                                        "MGET",
                                                        100,
                                                        _ -> "k" + random.nextInt(keys))));
        all.put(
                "crowd broadcasts",
                () ->
                        crowd(
                                1000,
                                c ->
                                        c.add("HELLO 3")
                                                .add(
                                                        "CLIENT TRACKING ON BCAST PREFIX k",
                                                        50,
                                                        i ->
                                                                "PREFIX p"
                                                                        + random.nextInt()
                                                                        + "."
                                                                        + i)));
        all.put(
                "crowd queues",
                () -> crowd(1000, c -> c.add("MULTI").addEach(300, i -> "SET k" + i + " v")));
        all.put("crowd monitors", () -> crowd(300, c -> c.add("MONITOR")));
        all.put(
                "crowd is named",
                () ->
                        crowd(
                                SECONDS > 60 ? 8000 : 3000,
                                c -> c.add("CLIENT SETNAME " + "n".repeat(4000))));
        all.put(
                "crowd stops halfway",
                () -> crowd(300, c -> c.addRaw("*900000\r\n" + "$1\r\nx\r\n".repeat(20_000))));
        all.put(
                "crowd searches",
                () -> {
                    restoreValues(List.of("vector:many"));
                    crowd(
                            1000,
                            c ->
                                    c.add(
                                            "VSIM vector:many VALUES 4 1 2 3 4 COUNT 1000 EF 100000 FILTER .a"
                                                    + "+1".repeat(2000)));
                });
        all.put(
                "one drops streams",
                () ->
                        client().add(
                                        List.of(
                                                "EVAL",
                                                "for i = 1, ARGV[1] do redis.call('xadd', 's', '1-1', 'f', 'v') redis.call('del', 's') end",
                                                "0",
                                                Integer.toString(keys)))
                                .finish());
        all.put(
                "one has equal hashes",
                () ->
                        client().addEach(
                                        50_000,
                                        i ->
                                                "WATCH "
                                                        + Integer.toBinaryString(i + (1 << 16))
                                                                .replace("0", "Aa")
                                                                .replace("1", "BB"))
                                .finish());
        all.put("one watches", () -> client().addEach(keys, i -> "WATCH w" + i).finish());
        all.put(
                "one subscribes",
                () -> client().addEach(keys / 2, i -> "SUBSCRIBE c" + i).finish());
        all.put(
                "one tracks",
                () ->
                        client().add("HELLO 3")
                                .add("CLIENT TRACKING ON")
                                .addEach(keys, i -> "GET t" + i)
                                .finish());
        all.put(
                "one makes users",
                () -> {
                    client().addEach(20_000, i -> "ACL SETUSER u" + i + " on ~k" + i + " +@all")
                            .add("ACL LIST")
                            .finish();
                    client().add("ACL DELUSER", 20_000, i -> "u" + i).finish();
                });
        all.put(
                "one loads scripts",
                () ->
                        client().addEach(
                                        400,
                                        i -> "SCRIPT LOAD return'" + i + "x".repeat(100_000) + "'")
                                .add("SCRIPT FLUSH")
                                .finish());
        all.put(
                "one fills the slow log",
                () ->
                        client().add(
                                        "CONFIG SET slowlog-max-len 10000000 slowlog-log-slower-than 0")
                                .addEach(
                                        keys / 4, i -> "EXISTS" + (" " + "k".repeat(120)).repeat(8))
                                .add("SLOWLOG GET -1")
                                .add("CONFIG SET slowlog-max-len 128 slowlog-log-slower-than 10000")
                                .finish());
        all.put(
                "one writes together",
                () ->
                        client().add("MULTI")
                                .addEach(keys, i -> "SET k" + i + " v")
                                .add("EXEC")
                                .add("DEL", keys, i -> "k" + i)
                                .finish());
        all.put(
                "one finds expired keys",
                () ->
                        client().add("DEBUG SET-ACTIVE-EXPIRE 0")
                                .addEach(keys, i -> "SET k" + i + " v PX 1")
                                .add("KEYS *")
                                .add("DEBUG SET-ACTIVE-EXPIRE 1")
                                .finish());
        return all;
    }

    /// Connects clients that each send something and never read. Others write and publish meanwhile.
    private void crowd(int clients, Consumer<Flood> behaviour) {
        List<Flood> crowd = new ArrayList<>();
        try {
            for (int i = 0; i < clients; i++) {
                crowd.add(Flood.deaf(primary().port()));
                behaviour.accept(crowd.getLast());
                crowd.getLast().send();
            }
            client().addEach(
                            500,
                            i ->
                                    i % 2 == 0
                                            ? "PUBLISH news " + "m".repeat(100)
                                            : "SET k" + i + " v")
                    .add("CLIENT LIST")
                    .finish();
        } finally {
            crowd.forEach(Flood::close);
        }
        Await.until(
                "the crowd has left",
                STEP_SECONDS_MAX * 1000L,
                () -> {
                    assertThat(primary().hasEnded()).isFalse();
                    return primary().answers()
                            && primary().info("connected_clients").matches("\\d\\d?");
                });
    }
}
