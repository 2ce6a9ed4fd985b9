// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.restart;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.ProbeResult;
import dev.dunlin.base.cluster.ProbeResult.Kind;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.ExternalAddress;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.acl.Rights;
import dev.dunlin.node.acl.User;
import dev.dunlin.node.acl.Users;
import dev.dunlin.node.cluster.EndpointType;
import dev.dunlin.node.cluster.PeerCredentials;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares a running node with its next start, and chooses the members that it tries.
final class RestartRules {
    /// All nodes probe at once, so a large cluster cannot try every pair.
    private static final int PEERS_MAX = 16;

    private static final int USERS_MAX = 20;

    /// Links and logins test most of these by their effect. A start may lower `maxclients`.
    private static final Pattern NOT_COMPARED =
            Pattern.compile(
                    "tls-.*-(file|pass|dir)|requirepass.*|masterauth.*|masteruser|maxclients");

    private RestartRules() {}

    /// {@return the members of this node's shard, then those that follow it by id} So every member is tried by some others.
    static List<NodeView> peers(ClusterView view) {
        return view.nodes().values().stream()
                .filter(node ->
                        !node.id().equals(view.myself())
                                && !node.flags().isHandshake()
                                && !node.flags().hasNoAddress())
                .sorted(
                        Comparator.comparing((NodeView node) -> !shareShard(view.me(), node))
                                .thenComparing(node -> node.id().compareTo(view.myself()) < 0))
                .limit(PEERS_MAX)
                .toList();
    }

    static boolean shareShard(NodeView one, NodeView other) {
        return Objects.requireNonNullElse(one.primary(), one.id())
                .equals(Objects.requireNonNullElse(other.primary(), other.id()));
    }

    /// {@return the hosts to which clients are sent for this node}
    static List<String> announcedHosts(NodeView me, Settings settings) {
        return Stream.concat(
                        Stream.of(
                                EndpointType.parse(
                                                settings.get(
                                                        Directives.CLUSTER_PREFERRED_ENDPOINT_TYPE))
                                        .of(me)),
                        Stream.ofNullable(me.endpoints().external()).map(ExternalAddress::host))
                .filter(host -> !host.isEmpty())
                .toList();
    }

    static List<ProbeResult> changedSettings(Settings now, Settings next) {
        return Stream.concat(
                        now.names().stream()
                                .map(Map.Entry::getValue)
                                .distinct()
                                .filter(setting -> differs(setting, now, next))
                                .map(Setting::name),
                        Stream.of("rename-command")
                                .filter(_ -> !now.renamings().equals(next.renamings())))
                .filter(name -> !NOT_COMPARED.matcher(name).matches())
                .map(name -> new ProbeResult(Kind.SETTING_CHANGES, name, ""))
                .toList();
    }

    /// CONFIG REWRITE makes `dir` absolute.
    private static boolean differs(Setting<?> setting, Settings now, Settings next) {
        return setting.equals(Directives.DIR)
                ? !now.hasDirOf(next)
                : !now.text(setting).equals(next.text(setting))
                        && (!now.isImplied(setting) || next.isExplicit(setting));
    }

    /// One password in common is enough, because a rotation adds and removes others.
    static List<ProbeResult> changedLogins(Users now, Users next, Predicate<String> isStored) {
        return now.all().stream()
                .filter(user -> !isStored.test(user.name()))
                .map(user ->
                        new ProbeResult(
                                Kind.LOGIN_CHANGES,
                                user.name(),
                                change(user.rights(), next.find(user.name()))))
                .filter(result -> !result.text().isEmpty())
                .limit(USERS_MAX)
                .toList();
    }

    private static String change(Rights now, @Nullable User next) {
        if (next == null || !next.rights().isEnabled()) {
            return now.isEnabled() ? "could not log in" : "";
        }
        if (!now.isEnabled()) {
            return "would be enabled";
        }
        if (!next.rights().needsPassword()) {
            return now.needsPassword() ? "would need no password" : "";
        }
        boolean same =
                now.hashes().equals(next.rights().hashes())
                        || !Collections.disjoint(now.hashes(), next.rights().hashes());
        return now.needsPassword() && same ? "" : "would need another password";
    }

    /// A probe must not send PSYNC, so each node judges itself. Its own login stands for that of its replicas.
    static Optional<ProbeResult> refusedReplicas(Users now, Users next, Settings settings) {
        User replica = login(next, settings);
        if (replica == null) {
            return Optional.ofNullable(login(now, settings))
                    .map(_ ->
                            new ProbeResult(
                                    Kind.REPLICAS_REFUSED,
                                    "",
                                    "it would not accept masteruser and masterauth"));
        }
        return Stream.of("psync", "replconf")
                .filter(command ->
                        !next.mayRun(replica, command)
                                || settings.renamings().stream()
                                        .anyMatch(renaming -> renaming.from().equals(command)))
                .findFirst()
                .map(command ->
                        new ProbeResult(
                                Kind.REPLICAS_REFUSED,
                                "",
                                command + " is renamed, or denied to masteruser"));
    }

    private static @Nullable User login(Users users, Settings settings) {
        List<String> words =
                PeerCredentials.of(settings).stream()
                        .map(word -> new String(word.getBytes(UTF_8), ISO_8859_1))
                        .toList();
        return users.authenticate(
                words.size() == 2 ? words.getFirst() : User.DEFAULT,
                words.isEmpty() ? "" : words.getLast());
    }
}
