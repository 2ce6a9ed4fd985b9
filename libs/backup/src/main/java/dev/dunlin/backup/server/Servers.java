// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.base.secrets.NodeLogin;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// A cluster or a single server, and the credentials and connections for it.
///
/// Thread: any. Requests share one connection to each server, and are sent one at a time.
public final class Servers implements Closeable {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);
    private static final int HANDSHAKES_MAX = 3;

    /// Something that needs a stable cluster.
    @FunctionalInterface
    public interface Attempt<T> {
        T run() throws IOException;
    }

    private static final Duration SILENCE_MAX = Duration.ofMinutes(2);
    private static final Duration SILENCE_MIN = Duration.ofSeconds(10);

    private final Discovery discovery;
    private volatile boolean second;
    private volatile ServerNames names = ServerNames.ANY;
    private final Duration silenceMax;
    private final String user;
    private final Credentials credentials;
    private final AtomicBoolean reached;
    private final Duration retryTimeout;
    private final Map<HostPort, Link> links = new HashMap<>();

    /// @param seeds `HOST:PORT` of at least one node; the first that answers counts
    /// @param retryTimeout how long to wait for nodes that are down and for slot migrations
    public Servers(List<String> seeds, NodeLogin login, Duration retryTimeout) throws IOException {
        this.discovery = new Discovery(seeds, login.clusterId());
        this.user = login.user();
        this.credentials = new Credentials(login);
        this.reached = new AtomicBoolean();
        this.retryTimeout = retryTimeout;
        this.silenceMax = SILENCE_MAX;
    }

    private Servers(Servers other, Duration silenceMax) {
        this.discovery = other.discovery;
        this.second = other.second;
        this.names = other.names;
        this.user = other.user;
        this.credentials = other.credentials;
        this.reached = other.reached;
        this.retryTimeout = other.retryTimeout;
        this.silenceMax = silenceMax;
    }

    /// {@return the same servers with connections of their own, which fail after so much silence} The caller closes them.
    public Servers impatient(Duration limit) {
        return new Servers(this, limit);
    }

    /// Same, with the time that the user wants to wait for a node that is down. A large DUMP needs some seconds in any case.
    public Servers impatient() {
        return impatient(retryTimeout.compareTo(SILENCE_MIN) > 0 ? retryTimeout : SILENCE_MIN);
    }

    /// Marks them as the command's second cluster, that of `--from`. {@return this}
    public Servers asSecondCluster() {
        second = true;
        return this;
    }

    /// Sets which names their certificates must have. Call it before the first connection. {@return this}
    public Servers requiring(ServerNames required) {
        names = required;
        return this;
    }

    /// {@return the result} If it fails, the advised commands lead to these servers (ADR 115).
    <T> T advisingOfThese(Attempt<T> attempt) throws IOException {
        try {
            return attempt.run();
        } catch (BackupException e) {
            if (!second || e.advice().commands().isEmpty()) {
                throw e;
            }
            throw new BackupException(
                    e.kind(),
                    String.valueOf(e.getMessage()),
                    e.advice().mapCommands(AdvisedCommand::forOtherCluster));
        }
    }

    /// {@return the first address that the user has given}
    public String name() {
        return discovery.given().getFirst().toString();
    }

    /// {@return the address of the first seed that answers}
    public String answeringName() throws IOException {
        return seed().toString();
    }

    public List<HostPort> seeds() {
        return discovery.seeds();
    }

    /// {@return a node that describes the cluster now} It uses no shared connection, so a node that hangs there does not delay it.
    public HostPort findMember() throws IOException {
        return discovery.search(this::loggedIn);
    }

    /// {@return why the cluster's nodes cannot be used, if one port of its only shard stands in for them} That port looks like a single server.
    public Optional<BackupException> obstacle() throws IOException {
        var _ = seed();
        return discovery.obstacle();
    }

    /// Throws if the last search has met an [#obstacle].
    ///
    /// @param need what cannot be done without the nodes, such as "a restore blocks clients on every node"
    public void requireNodes(String need) throws BackupException {
        BackupException why = discovery.obstacle().orElse(null);
        if (why != null) {
            throw new BackupException(why.kind(), need + ", but " + why.getMessage(), why.advice());
        }
    }

    public Discovery discovery() {
        return discovery;
    }

    /// Sets nodes that are asked before the seeds, which may be gone by now.
    public void knownNodes(List<HostPort> nodes) {
        discovery.knownNodes(nodes);
    }

    /// Makes the present members the [#knownNodes]. The owners of slots come first, so that a replica that hangs delays nothing.
    public Servers learnMembers() throws IOException {
        HostPort seed = seed();
        if (ask(seed, Link::info).number("cluster_enabled") != 0) {
            knownNodes(
                    members(
                            seed,
                            ask(seed, Servers::nodes).stream()
                                    .sorted(Comparator.comparing(node -> node.slots().isEmpty()))
                                    .toList()));
        }
        return this;
    }

    /// {@return the ACL user that it logs in as}
    public String user() {
        return user.isEmpty() ? "default" : user;
    }

    /// {@return whether the login is that of a context, which no other cluster may get}
    public boolean isForOneCluster() {
        return !expectedId().isEmpty();
    }

    /// {@return the id of the only cluster that new connections may lead to; empty for any}
    public String expectedId() {
        return discovery.expectedId();
    }

    /// Replaces that id, also for the [#impatient] copies. It needs [#isForOneCluster]. Open connections stay open.
    public void expect(String clusterId) {
        discovery.expect(clusterId);
    }

    public Credentials credentials() {
        return credentials;
    }

    /// {@return whether a server has ever accepted a connection} If none has, the options may be wrong.
    public boolean wasReached() {
        return reached.get();
    }

    public Duration retryTimeout() {
        return retryTimeout;
    }

    /// {@return a new connection, which the caller closes}
    public Link connect(HostPort address) throws IOException {
        Link link = loggedIn(address);
        try {
            discovery.check(address, link, this::loggedIn);
            return link;
        } catch (IOException e) {
            link.close();
            throw e;
        }
    }

    private Link loggedIn(HostPort address) throws IOException {
        Link link = open(address);
        try {
            link.logIn(new Login(user, credentials::passwords));
            reached.set(true);
            return link;
        } catch (IOException e) {
            link.close();
            throw e;
        }
    }

    /// A node ends a TLS handshake after 10 s, and the first one of a JVM with little CPU can take longer.
    private Link open(HostPort address) throws IOException {
        var untried = new ArrayDeque<>(names.of(address, discovery.given()));
        for (int tries = 1; ; ) {
            SSLContext tls = credentials.tls();
            var link = new Link(address, tls, untried.getFirst(), silenceMax);
            try {
                if (tls != null) {
                    // With TLS 1.3, only a reply shows that the server has completed the handshake.
                    link.attempt("PING");
                }
                return link;
            } catch (IOException e) {
                link.close();
                if (link.wire().hasWrongName()) {
                    untried.removeFirst();
                    if (untried.isEmpty()) {
                        throw e;
                    }
                } else if (tries++ == HANDSHAKES_MAX
                        || link.wire().hasTimedOut()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    /// {@return what `question` finds out on the shared connection}
    public synchronized <T> T ask(HostPort address, Parallel.Task<Link, T> question)
            throws IOException {
        Link old = links.remove(address);
        Link link = old != null && old.isAlive() ? old : connect(address);
        try {
            T answer = question.run(link);
            links.put(address, link);
            return answer;
        } catch (IOException e) {
            link.close();
            throw e;
        }
    }

    /// Replaces the shared connection to a single server, so that [#shards] shows the one that new clients reach. After a failover behind
    /// one address, open connections can stay with the old primary. The nodes of a cluster report a failover themselves.
    ///
    /// The old connection stays if no new one is possible, because a token may have expired.
    ///
    /// @return whether another server answers now
    public synchronized boolean redial(Consumer<String> warnings) throws IOException {
        try {
            HostPort address = seed();
            ServerInfo before = ask(address, Link::info);
            if (before.number("cluster_enabled") != 0) {
                return false;
            }
            Link fresh = connect(address);
            Objects.requireNonNull(links.put(address, fresh)).close();
            return !ask(address, Link::info).text("run_id").equals(before.text("run_id"));
        } catch (BackupException e) {
            Parallel.giveWay();
            warnings.accept(
                    "warning: cannot check whether "
                            + name()
                            + " still leads to the same server, so make sure that it has had no failover: "
                            + e.getMessage());
            return false;
        }
    }

    /// {@return the INFO of the first address that the user has given} It asks no other server.
    public ServerInfo infoOfFirstSeed() throws IOException {
        return ask(discovery.given().getFirst(), Link::info);
    }

    public ServerInfo info(Shard shard) throws IOException {
        return ask(shard.address(), Link::info);
    }

    /// {@return the shards in the order of their slots}
    ///
    /// @throws BackupException unless each slot has exactly one owner, which has all of its keys
    public List<Shard> shards() throws IOException {
        return advisingOfThese(() -> shards(false));
    }

    /// {@return the shards whose primaries answer, in the order of their slots, even if the cluster is down} Slots that wait for a backup are left out.
    public List<Shard> survivingShards() throws IOException {
        return advisingOfThese(() -> shards(true));
    }

    private List<Shard> shards(boolean surviving) throws IOException {
        HostPort seed = seed();
        ServerInfo info = ask(seed, Link::info);
        if (!info.text("sentinel_masters").isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.USAGE,
                    seed + " is a Sentinel, which has no data",
                    "name the primary; SENTINEL GET-MASTER-ADDR-BY-NAME returns its address");
        }
        if (info.number("cluster_enabled") == 0) {
            return List.of(shard(seed, info, SlotSet.ALL));
        }
        List<Shard> shards = new ArrayList<>();
        SlotSet covered = SlotSet.EMPTY;
        List<ClusterNode> nodes = ask(seed, Servers::nodes);
        if (!surviving && nodes.size() == 1 && nodes.getFirst().slots().isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.UNSETTLED,
                    seed + " is an empty node: it has no slots, and knows no other node",
                    "if it was removed or replaced, name a present member instead; otherwise create the cluster first");
        }
        for (ClusterNode node : nodes) {
            if (!node.isPrimary() || node.slots().isEmpty()) {
                continue;
            }
            // The seed's address may be that of a load balancer in front of all nodes.
            HostPort address = node.address() == null ? seed : node.address();
            Shard shard =
                    surviving
                            ? survivor(address, node)
                            : ask(address, link -> member(address, link));
            if (shard == null) {
                continue;
            }
            if (shard.slots().isEmpty() || covered.intersects(shard.slots())) {
                throw unsettled("the nodes do not agree on the slots of " + address);
            }
            covered = covered.union(shard.slots());
            shards.add(shard);
        }
        if (covered.isEmpty() && surviving) {
            throw new BackupException(
                    BackupException.Kind.UNSETTLED,
                    "no primary with slots answers, and a replica without its primary gives no snapshot",
                    clusterctl("check"));
        }
        if (!covered.equals(SlotSet.ALL) && !surviving) {
            throw unsettled(covered.complement().count() + " slots have no owner");
        }
        shards.sort(Comparator.comparingInt(shard -> shard.slots().next(0)));
        return shards;
    }

    private static Shard member(HostPort address, Link link) throws IOException {
        Shard shard = shard(address, link.info(), ownSlots(address, myself(link)));
        if (!link.call("CLUSTER", "INFO").toString().contains("cluster_state:ok")) {
            throw unsettled(address + " says that the cluster is down");
        }
        return shard;
    }

    /// {@return null if the primary is gone, or has only slots that wait for a backup} It counts as gone only if the seed cannot reach it either.
    private @Nullable Shard survivor(HostPort address, ClusterNode node) throws IOException {
        if (!isReachable(node)) {
            return null;
        }
        return ask(
                        address,
                        link -> {
                            ServerInfo info = link.info();
                            SlotSet own = ownSlots(address, myself(link));
                            SlotSet whole = own.minus(SlotHold.of(info.fields()).slots());
                            return whole.isEmpty() && !own.isEmpty()
                                    ? Optional.<Shard>empty()
                                    : Optional.of(shard(address, info, whole));
                        })
                .orElse(null);
    }

    /// {@return the addresses of all nodes that the seed can reach; none for a single server} After an [#obstacle], it is the one port.
    public List<HostPort> members() throws IOException {
        HostPort seed = seed();
        if (ask(seed, Link::info).number("cluster_enabled") == 0) {
            return discovery.obstacle().isPresent() ? List.of(seed) : List.of();
        }
        return members(seed, ask(seed, Servers::nodes));
    }

    /// {@return the addresses of the nodes that a seed lists and can reach}
    public static List<HostPort> members(HostPort seed, List<ClusterNode> nodes) {
        return nodes.stream()
                .filter(Servers::isReachable)
                .map(node -> node.address() == null ? seed : node.address())
                .toList();
    }

    /// A node that has never met another one does not know its own address.
    private static boolean isReachable(ClusterNode node) {
        return node.flags().isMyself() || (node.isUsable() && !node.flags().isSuspected());
    }

    /// {@return the addresses of the replicas of a cluster's shard that have not failed}
    public List<HostPort> replicas(Shard shard) throws IOException {
        var topology = new Topology(ask(shard.address(), Servers::nodes));
        return topology.nodes().stream()
                .filter(node -> node.flags().isMyself())
                .flatMap(primary -> topology.replicasOf(primary.id()).stream())
                .filter(ClusterNode::isUsable)
                .flatMap(replica -> Stream.ofNullable(replica.address()))
                .toList();
    }

    /// Throws unless the cluster still consists of these shards.
    public void requireUnchanged(List<Shard> before) throws IOException {
        requireSame(before, shards());
    }

    void requireSame(List<Shard> before, List<Shard> now) throws BackupException {
        if (!now.equals(before)) {
            throw unsettled(
                    "slots have moved or a primary was replaced in the cluster of " + name());
        }
    }

    private HostPort seed() throws IOException {
        return discovery.seed(this, this::loggedIn);
    }

    private static Shard shard(HostPort address, ServerInfo info, SlotSet slots)
            throws BackupException {
        if (info.number("loading") != 0) {
            throw unsettled(address + " is loading its data");
        }
        return new Shard(address, info.text("run_id"), slots);
    }

    private static ClusterNode myself(Link link) throws IOException {
        return nodes(link).stream()
                .filter(node -> node.flags().isMyself())
                .findAny()
                .orElseThrow(link::notRedis);
    }

    private static SlotSet ownSlots(HostPort address, ClusterNode own) throws BackupException {
        if (!own.openSlots().isEmpty()) {
            throw unsettled(
                    "slot "
                            + own.openSlots().getFirst().slot()
                            + " is being migrated key by key at "
                            + address);
        }
        return own.slots();
    }

    public static List<ClusterNode> nodes(Link link) throws IOException {
        try {
            return ClusterNodesParser.parse(link.call("CLUSTER", "NODES").toString());
        } catch (IllegalArgumentException _) {
            throw link.notRedis();
        }
    }

    /// {@return the identity of the server's cluster, if it has one}
    public static Optional<ClusterIdentity> identity(Link link) throws IOException {
        return ClusterIdentity.of(SeedQuestions.clusterInfo(link));
    }

    public static BackupException unsettled(String what) {
        return new BackupException(
                BackupException.Kind.UNSETTLED,
                what,
                Advice.of(
                        "try again when ",
                        clusterctl("check"),
                        " finds nothing and no slot migration is running"));
    }

    /// {@return the result of the first attempt that finds the cluster stable}
    public <T> T withRetries(Progress progress, Attempt<T> attempt) throws IOException {
        long beganNs = System.nanoTime();
        for (int tries = 1; ; tries++) {
            try {
                return attempt.run();
            } catch (BackupException e) {
                if (e.kind() != BackupException.Kind.UNSETTLED
                        || System.nanoTime() - beganNs >= retryTimeout.toNanos()) {
                    throw e;
                }
                if (tries == 1) {
                    progress.note(
                            "waiting up to " + retryTimeout.toSeconds() + " s: " + e.getMessage());
                }
                progress.detail(String.valueOf(e.getMessage()));
            }
            close();
            Parallel.pause(RETRY_PAUSE.multipliedBy(Math.min(tries, 8)));
        }
    }

    /// Closes the shared connections.
    @Override
    public synchronized void close() {
        links.values().forEach(Link::close);
        links.clear();
    }
}
