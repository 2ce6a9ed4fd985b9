// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.LoadReport;
import dev.dunlin.base.cluster.ReceivedLoad;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.cli.Cli;
import dev.dunlin.cli.local.DunlinNode;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Formation;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.NodeProgram;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RespClient;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Real servers for a test: one alone, or a cluster of primaries.
final class TestServers implements Closeable {
    static final long DEADLINE_MS = 120_000;

    private final Resources open = new Resources();
    private final List<RespClient> clients = new ArrayList<>();
    private final Path directory;
    private final Path nodeProgram;
    private final int firstPort;
    private final int size;
    private boolean demotable;
    private final List<ProcessBuilder> commands = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();

    private TestServers(Path temp, int size) throws IOException {
        this(temp, size, Ports.freeRun(size));
    }

    private TestServers(Path temp, int size, int firstPort) throws IOException {
        this.directory = Files.createTempDirectory(temp, "flock");
        this.nodeProgram = DunlinNode.program(directory);
        this.firstPort = firstPort;
        this.size = size;
    }

    static TestServers ofDunlins(Path temp, int size, Object... options) throws Exception {
        var flock = new TestServers(temp, size);
        flock.start(
                NodeProgram.command(List.of("-Xmx128m")),
                0,
                List.of(Programs.words("--nodes", size, "--cluster-databases", 2, options)));
        return flock.join();
    }

    /// Starts a cluster of one node.
    static TestServers ofOneShard(Path temp, Object... options) throws Exception {
        return ofOneNode(new TestServers(temp, 1), options);
    }

    /// Ends a cluster of one node, and starts a new one at its address.
    static TestServers inPlaceOf(Path temp, TestServers old) throws Exception {
        old.close();
        return ofOneNode(new TestServers(temp, 1, old.firstPort));
    }

    /// Starts a node that belongs to no cluster yet.
    static TestServers ofEmptyNode(Path temp, Object... options) throws Exception {
        return new TestServers(temp, 1).startOneNode(options);
    }

    private static TestServers ofOneNode(TestServers flock, Object... options) throws Exception {
        flock.startOneNode(options).formCluster();
        return flock;
    }

    private TestServers startOneNode(Object... options) throws Exception {
        start(
                NodeProgram.command(List.of("-Xmx128m")),
                0,
                List.of(Programs.words("--cluster-enabled", "yes", options)));
        return join();
    }

    /// Starts a second cluster from the files of a cluster of one node.
    static TestServers ofClone(Path temp, TestServers original) throws Exception {
        original.run("SAVE");
        var flock = new TestServers(temp, 1);
        Path copy = Files.createDirectory(flock.directory(0));
        for (String file : List.of("dump.rdb", "nodes.conf")) {
            Files.copy(original.directory(0).resolve(file), copy.resolve(file));
        }
        flock.start(
                NodeProgram.command(List.of("-Xmx128m")), 0, List.of("--cluster-enabled", "yes"));
        return flock.join();
    }

    /// Adds a replica to a cluster of one node. Its connection reads from it.
    static TestServers ofReplica(Path temp, TestServers primary, Object... options)
            throws Exception {
        TestServers flock = ofEmptyNode(temp, options);
        flock.at(0, "READONLY");
        Formation.Client both =
                (port, words) -> (port == flock.port(0) ? flock : primary).at(0, (Object[]) words);
        new Formation(both, DEADLINE_MS).addReplica(flock.port(0), primary.port(0));
        return flock;
    }

    static TestServers ofRedis(Path temp, int size, String... options) throws Exception {
        var flock = new TestServers(temp, size);
        for (int node = 0; node < size; node++) {
            flock.start(List.of(Needs.program("redis-server").toString()), node, List.of(options));
        }
        return flock.join();
    }

    /// Starts one Redis 8.8, or skips the calling test.
    static TestServers ofNewestRedis(Path temp) throws Exception {
        return of(temp, Judge.REDIS_8_8);
    }

    static TestServers of(Path temp, Judge judge, String... options) throws Exception {
        var flock = new TestServers(temp, 1);
        flock.start(List.of(judge.program().toString()), 0, List.of(options));
        return flock.join();
    }

    private void start(List<String> program, int node, List<String> options) throws IOException {
        var command = new ArrayList<>(program);
        command.addAll(List.of("--port", "" + port(node), "--bind", "127.0.0.1", "--save", ""));
        command.addAll(List.of("--dir", Files.createDirectories(directory(node)).toString()));
        command.addAll(List.of("--cluster-enabled", size > 1 ? "yes" : "no"));
        command.addAll(List.of("--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0"));
        command.addAll(List.of("--cluster-node-timeout", "" + DEADLINE_MS));
        command.addAll(options);
        commands.add(
                Programs.builder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(directory(node).resolve("log").toFile()));
        launch();
    }

    private void launch() throws IOException {
        Process process = commands.getLast().start();
        open.add(() -> process.destroyForcibly().onExit().join());
        processes.add(process);
    }

    /// Kills a cluster of one node.
    void kill() {
        processes.getLast().destroyForcibly().onExit().join();
        clients.clear();
    }

    /// Sends a signal, such as STOP, to a cluster of one node.
    void signal(String name) throws IOException {
        Programs.run("kill", "-" + name, processes.getLast().pid());
    }

    /// Starts it again, and waits until it serves.
    void restart() throws Exception {
        launch();
        Await.until(
                "it serves",
                DEADLINE_MS,
                () -> connect() && at(0, "INFO").contains("data_from_files:0"));
    }

    private TestServers join() throws Exception {
        try {
            Await.until("all servers answer", DEADLINE_MS, this::connect);
            if (size > 1) {
                formCluster();
            }
            return this;
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    private boolean connect() throws IOException {
        while (clients.size() < size) {
            var client = new RespClient(port(clients.size()));
            open.add(client::close);
            client.call("DBSIZE");
            clients.add(client);
        }
        return true;
    }

    private void formCluster() throws Exception {
        new Formation((port, words) -> at(port - firstPort, (Object[]) words), DEADLINE_MS)
                .form(
                        IntStream.range(0, size).mapToObj(this::port).toList(),
                        Formation.evenRanges(size));
        Await.until(
                "the cluster is up",
                DEADLINE_MS,
                () -> each("CLUSTER", "INFO").stream().allMatch(this::isFormed));
        // One node draws the id when the cluster is up, and the others hear of it later.
        if (at(0, "INFO", "server").contains("dunlin_version:")) {
            Await.until(
                    "all nodes have the cluster's id",
                    DEADLINE_MS,
                    () ->
                            each("CLUSTER", "INFO").stream()
                                    .allMatch(info -> info.contains("cluster_id:")));
        }
    }

    /// A handshake counts as a further node. Its MEET could undo a CLUSTER RESET.
    private boolean isFormed(String clusterInfo) {
        return clusterInfo
                .lines()
                .toList()
                .containsAll(List.of("cluster_state:ok", "cluster_known_nodes:" + size));
    }

    /// {@return a time that is clear of the writes before and after it}
    static Instant between() {
        Instant time = Instant.now().plusMillis(20);
        Await.until("that time is over", () -> Instant.now().isAfter(time.plusMillis(20)));
        return time;
    }

    int port(int node) {
        return firstPort + node;
    }

    String address() {
        return "127.0.0.1:" + firstPort;
    }

    Path directory(int node) {
        return directory.resolve("" + node);
    }

    /// From now on, a command is sent once more if the node has closed the connection.
    ///
    /// A node closes the connections of writers some time after its cluster has stopped being active. It answers each
    /// command that it has run before that, so none runs twice.
    synchronized TestServers expectingDemotions() {
        demotable = true;
        return this;
    }

    synchronized String at(int node, Object... command) throws IOException {
        try {
            return clients.get(node).call(command);
        } catch (EOFException | SocketException e) {
            if (!demotable) {
                throw e;
            }
            var client = new RespClient(port(node));
            open.add(client::close);
            clients.set(node, client);
            return client.call(command);
        }
    }

    List<String> each(Object... command) throws IOException {
        List<String> replies = new ArrayList<>();
        for (int node = 0; node < size; node++) {
            replies.add(at(node, command));
        }
        return replies;
    }

    /// Runs a command wherever its keys are.
    String call(Object... command) throws IOException {
        try {
            return at(0, command);
        } catch (IOException e) {
            String text = String.valueOf(e.getMessage());
            if (!text.startsWith("MOVED")) {
                throw e;
            }
            return at(
                    Integer.parseInt(text.substring(text.lastIndexOf(':') + 1)) - firstPort,
                    command);
        }
    }

    /// Runs commands whose words have no spaces. {@return the last reply}
    String run(String... lines) throws IOException {
        String reply = "";
        for (String line : lines) {
            reply = call((Object[]) line.split(" ", -1));
        }
        return reply;
    }

    /// Writes a function and keys of all types that Redis 7.0 has, small and large.
    void fill() throws IOException {
        each(
                "FUNCTION",
                "LOAD",
                "REPLACE",
                "#!lua name=lib\nredis.register_function('seven', function() return 7 end)");
        run(
                "SET text hello EX 100000",
                "SET number 12",
                "SETRANGE long 3000000 end",
                "PFADD visitors a b",
                "ZADD edges -inf a 1e-300 b inf c");
        for (int count : new int[] {3, 700}) {
            for (String write :
                    List.of(
                            "'RPUSH',k,i",
                            "'SADD',k,i",
                            "'HSET',k,i,'v'",
                            "'ZADD',k,i/4,i",
                            "'XADD',k,i..'-1','f',i")) {
                String key = write.split("'", -1)[1] + count;
                call(
                        "EVAL",
                        "local k=KEYS[1] for i=1,ARGV[1] do redis.call(" + write + ") end",
                        1,
                        key,
                        count);
                call("EXPIRE", key, 100_000 + count);
            }
        }
        run("XGROUP CREATE XADD3 g 0", "XREADGROUP GROUP g c STREAMS XADD3 >", "XDEL XADD3 2-1");
    }

    /// Writes what only Redis 8.8 has, and commands whose first argument is no key.
    void fillWithTheRest() throws IOException {
        run(
                "HSETEX ttls PXAT 4000000000000 FIELDS 1 a 1",
                "ARINSERT array a 1 2.5",
                "VADD vectors VALUES 2 1 2 element",
                "BF.ADD bloom a",
                "XADD once IDMPAUTO producer * a b",
                "XADD XADD700 MAXLEN ~ 300 LIMIT 100 * LIMIT 1",
                "XTRIM XADD700 MINID ~ 500 LIMIT 200",
                "BITOP NOT {text}not text",
                "LMPOP 1 RPUSH3 LEFT",
                "ZMPOP 1 ZADD3 MIN",
                "MSETEX 2 {m}a 1 {m}b 2 EX 100000",
                "SPOP SADD700 5",
                "INCRBYFLOAT float 0.1");
    }

    /// Migrates all slots but one from a node to another.
    void migrate(int from, int to) throws IOException {
        assertThat(
                        at(
                                from,
                                "CLUSTER",
                                "MIGRATESLOTS",
                                "SLOTSRANGE",
                                Math.ceilDiv(from * Slot.COUNT, size) + 1,
                                Math.ceilDiv((from + 1) * Slot.COUNT, size) - 1,
                                "NODE",
                                at(to, "CLUSTER", "MYID")))
                .isEqualTo("OK");
        Await.until(
                "the migration has ended, and the old keys are gone",
                () ->
                        at(from, "CLUSTER", "GETSLOTMIGRATIONS").contains("success")
                                && at(from, "INFO", "keyspace")
                                        .lines()
                                        .noneMatch(line -> line.startsWith("db")));
    }

    /// {@return for each key, a digest of its value and when it expires}
    Map<String, String> contents() throws IOException {
        Map<String, String> contents = new TreeMap<>();
        for (int node = 0; node < size; node++) {
            for (String key : at(node, "KEYS", "*").lines().toList()) {
                contents.put(
                        key,
                        at(node, "DEBUG", "DIGEST-VALUE", key)
                                + " "
                                + at(node, "PEXPIRETIME", key));
            }
        }
        return contents;
    }

    /// {@return the loads that the first node knows of, oldest first}
    List<LoadReport> loads() throws IOException {
        return ReceivedLoad.of(Info.parse(at(0, "INFO", "cluster"))).stream()
                .map(ReceivedLoad::report)
                .toList();
    }

    void empty() throws IOException {
        each("SELECT", 0);
        each("FLUSHALL");
        each("FUNCTION", "FLUSH");
    }

    /// {@return a clusterctl that keeps its journals beside these servers}
    Cli cli() {
        return new Cli(directory)
                .with("XDG_STATE_HOME", directory.toString())
                .with("DUNLIN_NODE", nodeProgram.toString());
    }

    /// Runs clusterctl on these servers, and expects an exit status. {@return all that it printed}
    String clusterctl(int status, Object... arguments) {
        var result = cli().run(Programs.words(arguments, "--seed", address()));
        assertThat(result.status()).as(result.err()).isEqualTo(status);
        return result.out() + result.err();
    }

    /// {@return the first switchover to these servers that is not refused for their lag} A busy machine causes a lag.
    Cli.Result switchover(Object... options) {
        String[] words =
                Programs.words("standby", "switchover", "--yes", options, "--seed", address());
        List<Cli.Result> results = new ArrayList<>();
        Await.until(
                "the standby is in sync",
                () -> {
                    results.add(cli().run(words));
                    return !results.getLast().err().contains("the standby is not in sync: lag");
                });
        return results.getLast();
    }

    /// Starts a clusterctl on these servers that goes on running.
    Background start(Object... arguments) throws IOException {
        return new Background(
                directory,
                Map.of("XDG_STATE_HOME", directory.toString()),
                arguments,
                "--seed",
                address());
    }

    @Override
    public void close() throws IOException {
        open.close();
    }
}
