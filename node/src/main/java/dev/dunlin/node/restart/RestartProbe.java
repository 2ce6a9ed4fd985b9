// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.restart;

import dev.dunlin.base.cluster.ProbeResult;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.acl.Catalog;
import dev.dunlin.node.acl.Users;
import dev.dunlin.node.cluster.ClientPorts;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Timer;
import dev.dunlin.node.network.Network;
import dev.dunlin.node.stored.ConfigurationStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs STOREDCONFIG PROBE: reads the node's files in the background, and tries other members with them.
///
/// One run is under way at a time. Callers that arrive meanwhile share its result.
///
/// Thread: owned by the node's loop.
public final class RestartProbe {
    /// The control plane waits 15 s for a reply.
    static final int TIMEOUT_MS = 12_000;

    private static final int CALLERS_MAX = 64;

    private final NodeLoop loop;
    private final Settings settings;
    private final Network network;
    private final ConfigurationStore stored;
    private final Catalog commands;
    private final Users users;
    private final Executor background;
    private final List<Consumer<List<ProbeResult>>> callers = new ArrayList<>();

    public RestartProbe(
            NodeLoop loop,
            Settings settings,
            Network network,
            ConfigurationStore stored,
            Catalog commands,
            Users users,
            Executor background) {
        this.loop = loop;
        this.settings = settings;
        this.network = network;
        this.stored = stored;
        this.commands = commands;
        this.users = users;
        this.background = background;
    }

    /// {@return false if too many callers wait} Otherwise `caller` gets the results in a later turn.
    public boolean run(ClusterMember member, Consumer<List<ProbeResult>> caller) {
        if (callers.size() >= CALLERS_MAX) {
            return false;
        }
        callers.add(caller);
        if (callers.size() == 1) {
            Settings.Origin origin = stored.nextSettings();
            background.execute(() -> read(origin, member));
        }
        return true;
    }

    /// In the background. Whatever a file causes here would also end a start, and must not end the running node.
    private void read(Settings.Origin origin, ClusterMember member) {
        try {
            NextStart next = NextStart.read(origin, commands, network);
            loop.offer(() -> new Run().start(next, member.view()));
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            loop.offer(() ->
                    answer(
                            List.of(
                                    new ProbeResult(
                                            ProbeResult.Kind.START_FAILS,
                                            "",
                                            String.valueOf(e.getMessage())))));
        }
    }

    private void answer(List<ProbeResult> results) {
        loop.turn();
        var waiting = List.copyOf(callers);
        callers.clear();
        waiting.forEach(caller -> caller.accept(results));
    }

    private boolean isStored(String user) {
        return stored.current().entries().containsKey(new ConfigItem(ConfigItem.Kind.USER, user));
    }

    private final class Run {
        private final List<ProbeResult> results = new ArrayList<>();
        private final List<PeerProbe> probes = new ArrayList<>();

        /// Null after the end.
        private @Nullable Timer deadline;

        void start(NextStart next, ClusterView view) {
            results.addAll(RestartRules.changedSettings(settings, next.settings()));
            results.addAll(
                    RestartRules.changedLogins(users, next.users(), RestartProbe.this::isStored));
            RestartRules.refusedReplicas(users, next.users(), next.settings())
                    .ifPresent(results::add);
            results.addAll(
                    next.security().certificates(RestartRules.announcedHosts(view.me(), settings)));
            deadline = loop.timer(TIMEOUT_MS, this::end);
            var ports =
                    new ClientPorts(
                            settings.get(NetworkDirectives.TLS_CLUSTER),
                            next.settings().get(NetworkDirectives.TLS_REPLICATION),
                            false);
            for (NodeView peer : RestartRules.peers(view)) {
                var probe = new PeerProbe(loop, next, peer, this::endIfDone);
                probes.add(probe);
                probe.start(
                        RestartRules.shareShard(view.me(), peer)
                                ? OptionalInt.of(ports.of(peer.address()).port())
                                : OptionalInt.empty());
            }
            endIfDone();
        }

        private void endIfDone() {
            if (probes.stream().allMatch(PeerProbe::hasEnded)) {
                end();
            }
        }

        private void end() {
            if (deadline != null) {
                deadline.cancel();
                deadline = null;
                probes.forEach(PeerProbe::close);
                probes.forEach(probe -> probe.failure().ifPresent(results::add));
                answer(results);
            }
        }
    }
}
