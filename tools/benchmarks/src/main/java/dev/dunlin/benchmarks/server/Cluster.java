// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.server;

import static dev.dunlin.benchmarks.server.NodeWaits.await;
import static dev.dunlin.benchmarks.server.NodeWaits.awaitInSync;
import static java.util.Objects.requireNonNull;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.traffic.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// Shards with a primary and a replica each, whose nodes can be restarted with their files.
///
/// Thread: one at a time, but any thread may call [#pids].
public final class Cluster implements AutoCloseable {
    private static final String USER = "application";
    private static final String PASSWORD = "a-password-for-loopback";

    /// How one node is started.
    private final class Member {
        final Path directory;
        final Pinning pinning;
        final Map<String, String> directives;
        volatile @Nullable ServerProcess process;

        Member(Pinning pinning, Map<String, String> common) throws IOException {
            this.directory = Files.createTempDirectory(root, "node-");
            this.pinning = pinning;
            directives = new HashMap<>(common);
            directives.put("port", Integer.toString(unusedPort()));
            directives.put("cluster-port", Integer.toString(unusedPort()));
            directives.put("cluster-enabled", "yes");
            directives.put("repl-diskless-sync-delay", "0");
            if (certificate != null) {
                directives.putAll(certificate.directives(unusedPort()));
            }
        }

        ServerProcess start() throws IOException, InterruptedException {
            ServerProcess started = ServerProcess.startIn(directory, spec, pinning, directives);
            process = started;
            return started;
        }

        ServerProcess running() throws IOException {
            ServerProcess now = process;
            if (now == null) {
                throw new IOException(spec.name() + ": a node is not running");
            }
            return now;
        }

        void stop() throws IOException {
            ServerProcess now = process;
            if (now != null) {
                now.close();
                process = null;
            }
        }
    }

    private final ServerSpec spec;
    private final Path root = Files.createTempDirectory("dunlin-bench-");
    private final Set<Integer> ports = new HashSet<>();
    private final List<Member> members = new ArrayList<>();
    private final List<Member> primaries = new ArrayList<>();
    private final List<Member> replicas = new ArrayList<>();
    private @Nullable SelfSigned certificate;
    private boolean awaitsWarmUp = true;

    public Cluster(ServerSpec spec) throws IOException {
        this.spec = spec;
    }

    /// Lets [#form] start each node with a TLS port.
    public void useTls() throws IOException {
        certificate = new SelfSigned(root);
    }

    /// Lets [#form] go on while the nodes still warm up.
    public void skipWarmUp() {
        awaitsWarmUp = false;
    }

    /// Starts all nodes at once, and returns as soon as the cluster serves and its replicas are in sync. Close it even if this fails.
    public void form(
            int shards, Pinning ofPrimaries, Pinning ofReplicas, Map<String, String> directives)
            throws IOException, InterruptedException {
        for (int i = 0; i < shards; i++) {
            primaries.add(new Member(ofPrimaries, directives));
            replicas.add(new Member(ofReplicas, directives));
        }
        members.addAll(primaries);
        members.addAll(replicas);
        startAll();
        if (awaitsWarmUp) {
            for (Member member : members) {
                NodeWaits.awaitWarm(member.running());
            }
        }
        for (int i = 0; i < members.size(); i++) {
            ControlClient node = members.get(i).running().control();
            node.ask("CLUSTER", "SET-CONFIG-EPOCH", Integer.toString(i + 1));
            if (i < shards) {
                node.ask(
                        "CLUSTER",
                        "ADDSLOTSRANGE",
                        Integer.toString(firstSlot(i)),
                        Integer.toString(firstSlot(i + 1) - 1));
            }
        }
        meet();
        for (int i = 0; i < shards; i++) {
            String id = primaries.get(i).running().control().ask("CLUSTER", "MYID");
            ServerProcess replica = replicas.get(i).running();
            await(
                    replica,
                    "the replica follows",
                    () -> replica.control().ask("CLUSTER", "REPLICATE", id).equals("OK"));
        }
        for (int i = 0; i < shards; i++) {
            awaitInSync(replicas.get(i).running());
            ServerProcess primary = primaries.get(i).running();
            await(
                    primary,
                    "the cluster serves",
                    () -> primary.control().ask("CLUSTER", "INFO").contains("cluster_state:ok"));
        }
    }

    /// Shard `i` has the slots for which `slot * shards / 16384` is `i`, as [Target] expects.
    private int firstSlot(int shard) {
        return Math.ceilDiv(shard * Slot.COUNT, primaries.size());
    }

    private void startAll() throws IOException, InterruptedException {
        try (var threads = Executors.newCachedThreadPool()) {
            for (Future<ServerProcess> start :
                    members.stream().map(member -> threads.submit(member::start)).toList()) {
                start.get();
            }
        } catch (ExecutionException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void meet() throws IOException {
        for (int i = 0; i < members.size(); i++) {
            for (Member other : members.subList(0, i)) {
                members.get(i)
                        .running()
                        .control()
                        .ask(
                                "CLUSTER",
                                "MEET",
                                "127.0.0.1",
                                Integer.toString(other.running().port()),
                                other.directives.getOrDefault("cluster-port", ""));
            }
        }
    }

    /// Switches all shards of a Dunlin cluster to lossless mode.
    public void makeLossless() throws IOException {
        for (Member primary : primaries) {
            NodeWaits.makeLossless(primary.running());
        }
    }

    /// {@return the ordinary ports of the primaries}
    public Target plainTarget() throws IOException {
        List<Integer> plain = new ArrayList<>();
        for (Member primary : primaries) {
            plain.add(primary.running().port());
        }
        return new Target(plain, null, List.of());
    }

    /// {@return the TLS ports of the primaries} Their user may use only the application's keys, and no dangerous
    /// command.
    public Target secureTarget() throws IOException {
        List<Integer> secure = new ArrayList<>();
        for (Member primary : primaries) {
            ControlClient node = primary.running().control();
            secure.add(Integer.valueOf(requireNonNull(primary.directives.get("tls-port"))));
            node.ask(
                    "ACL",
                    "SETUSER",
                    USER,
                    "on",
                    ">" + PASSWORD,
                    "~*:*",
                    "&*:*",
                    "+@all",
                    "-@dangerous");
        }
        Supplier<SSLEngine> engines = requireNonNull(certificate).clientEngines();
        return new Target(secure, engines, List.of("AUTH", USER, PASSWORD));
    }

    /// Lets the replica of a shard take over, and waits until the old primary follows it.
    public void failOver(int shard) throws IOException {
        ServerProcess replica = replicas.get(shard).running();
        NodeWaits.awaitWarm(replica);
        replica.control().ask("CLUSTER", "FAILOVER");
        await(
                replica,
                "the replica is the primary",
                () -> replica.control().info("replication", "role").equals("master"));
        replicas.set(shard, primaries.set(shard, replicas.get(shard)));
        awaitInSync(replicas.get(shard).running());
    }

    /// Restarts the replica of a shard, and waits until it is in sync and warm.
    public void restartReplica(int shard) throws IOException, InterruptedException {
        Member replica = replicas.get(shard);
        replica.stop();
        awaitInSync(replica.start());
        NodeWaits.awaitWarm(replica.running());
    }

    /// {@return the processes of the running nodes}
    public List<Long> pids() {
        List<Long> pids = new ArrayList<>();
        for (Member member : members) {
            ServerProcess process = member.process;
            if (process != null) {
                pids.add(process.pid());
            }
        }
        return pids;
    }

    /// {@return the version that the nodes report}
    public String version() throws IOException {
        return primaries.getFirst().running().version();
    }

    private int unusedPort() throws IOException {
        int port;
        do {
            port = ServerProcess.freePort();
        } while (!ports.add(port));
        return port;
    }

    @Override
    public void close() throws IOException {
        for (Member member : members) {
            ServerProcess process = member.process;
            if (process != null) {
                // A primary would wait for its replica.
                process.kill();
            }
        }
        for (Member member : members) {
            member.stop();
        }
        Directories.delete(root);
    }
}
