// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.stored;

import dev.dunlin.base.config.ConfigurationStamp;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.acl.UserSources;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.cluster.PeerCall;
import dev.dunlin.node.cluster.PeerCredentials;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.network.Network;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out what [SyncRules] decides: it fetches a newer stored configuration from another member, one request at a time.
///
/// Thread: owned by the node's loop; the bus loop calls [#announced].
public final class ConfigurationSync {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationSync.class);
    private static final int CALL_TIMEOUT_MS = 5000;

    /// The pause after a failure doubles up to this. The node retries for as long as a member is ahead, because it cannot serve otherwise.
    private static final long PAUSE_MS_MAX = 5000;

    private final NodeLoop loop;
    private final Settings settings;
    private final Network network;
    private final ConfigurationStore store;
    private final UserSources users;
    private final Runnable onChange;
    private final SyncRules rules = new SyncRules();
    private volatile ConfigurationStamp announced;
    private @Nullable ClusterMember member;
    private SyncRules.State state;

    /// Since when the state has not been CURRENT.
    private long doubtedSinceMs;

    // What the state was computed from.
    private @Nullable ClusterView seenView;
    private @Nullable ConfigurationStamp seenStamp;
    private long seenFreezeMs;

    private boolean asking;
    private boolean closed;
    private long pauseMs;
    private long nextRequestMs;
    private String lastFailure = "";

    /// @param onChange called when a request has ended, so that commands which wait may run
    public ConfigurationSync(
            NodeLoop loop,
            Settings settings,
            Network network,
            ConfigurationStore store,
            UserSources users,
            Runnable onChange) {
        this.loop = loop;
        this.settings = settings;
        this.network = network;
        this.store = store;
        this.users = users;
        this.onChange = onChange;
        this.announced = store.stamp();
        this.doubtedSinceMs = loop.steadyMs();
        this.state =
                settings.get(Directives.CLUSTER_ENABLED)
                        ? SyncRules.State.STARTING
                        : SyncRules.State.CURRENT;
    }

    /// {@return the version that heartbeats name; any thread}
    public ConfigurationStamp announced() {
        return announced;
    }

    public void join(ClusterMember joined) {
        member = joined;
        doubtedSinceMs = loop.steadyMs();
        observe(joined);
    }

    /// {@return the state in the newest view} So the heartbeat that lets a node serve again also tells it what it has missed.
    @SuppressWarnings("ReferenceEquality") // Both are immutable, and each change is a new object.
    public SyncRules.State state() {
        ClusterMember joined = member;
        if (joined != null
                && (joined.view() != seenView
                        || store.stamp() != seenStamp
                        || joined.frozenUntilMs() != seenFreezeMs)) {
            observe(joined);
        }
        return state;
    }

    private void observe(ClusterMember joined) {
        ClusterView view = joined.view();
        seenView = view;
        seenStamp = store.stamp();
        seenFreezeMs = joined.frozenUntilMs();
        if (state == SyncRules.State.CURRENT) {
            doubtedSinceMs = loop.steadyMs();
        }
        state = rules.observe(view, store.stamp(), seenFreezeMs, nodeTimeoutMs());
        announced = rules.announced(store.stamp());
    }

    private long nodeTimeoutMs() {
        return settings.get(Directives.CLUSTER_NODE_TIMEOUT);
    }

    /// {@return whether the last [#state] has not been CURRENT for a node timeout}
    public boolean isOverdue() {
        return state != SyncRules.State.CURRENT
                && loop.steadyMs() - doubtedSinceMs >= nodeTimeoutMs();
    }

    /// {@return whether the node refuses all clients, because it cannot get a newer version}
    public boolean isStuck() {
        return state() == SyncRules.State.BEHIND && isOverdue();
    }

    public void tick() {
        ClusterMember joined = member;
        if (joined == null) {
            return;
        }
        observe(joined);
        NodeView source = asking || loop.steadyMs() < nextRequestMs ? null : rules.nextSource();
        if (source != null) {
            fetch(joined, source);
        }
    }

    private void received(NodeView source, String text) {
        try {
            StoredConfiguration theirs = StoredConfiguration.parse(text);
            StoredConfiguration chosen = rules.choose(store.current(), theirs, source);
            if (!chosen.equals(store.current())) {
                store.adopt(chosen, users);
                LOG.info(
                        "stored configuration fetched version={} from={}",
                        chosen.version(),
                        source.address());
            }
        } catch (IllegalArgumentException | ConfigurationRefused e) {
            failed(source, String.valueOf(e.getMessage()));
            return;
        }
        pauseMs = 0;
        lastFailure = "";
    }

    private void failed(NodeView source, String reason) {
        pauseMs = Math.clamp(2 * pauseMs, NodeLoop.TICK_MS, PAUSE_MS_MAX);
        nextRequestMs = loop.steadyMs() + pauseMs;
        if (!reason.equals(lastFailure)) {
            lastFailure = reason;
            LOG.warn(
                    "cannot sync the stored configuration; check masterauth and masteruser, or run clusterctl config sync addr={} reason=\"{}\"",
                    source.address(),
                    reason);
        }
    }

    /// The text has password hashes, so it takes TLS if the bus or replication does.
    private void fetch(ClusterMember joined, NodeView source) {
        boolean busHasTls = settings.get(NetworkDirectives.TLS_CLUSTER);
        boolean tls = busHasTls || settings.get(NetworkDirectives.TLS_REPLICATION);
        asking = true;
        new PeerCall(
                        source.id(),
                        PeerCredentials.of(settings),
                        List.of("STOREDCONFIG", "GET"),
                        CALL_TIMEOUT_MS,
                        reply -> ended(joined, () -> received(source, reply)),
                        reason ->
                                ended(joined, () -> failed(source, reason.replaceFirst("^-", ""))))
                .send(
                        loop,
                        busHasTls ? network::toPeer : network::toPrimary,
                        source.address().ip(),
                        joined.portsFor(tls, false).of(source.address()).port());
    }

    /// Runs `result` as a task, because a socket's handler may be called in the middle of a long script.
    private void ended(ClusterMember joined, Runnable result) {
        loop.offer(() -> {
            loop.turn();
            asking = false;
            if (!closed) {
                result.run();
                observe(joined);
                onChange.run();
            }
        });
    }

    /// Ignores the answer to a request that is under way.
    public void close() {
        closed = true;
    }
}
