// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static dev.dunlin.controlplane.nodeclient.NodeConnections.CODEC;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Hosts;
import io.lettuce.core.output.ArrayOutput;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the arguments that MIGRATE needs for its target: the password and the port.
///
/// Thread: any.
final class MigrateArguments {
    private static final Logger LOG = LoggerFactory.getLogger(MigrateArguments.class);
    private static final int ROUTES_MAX = 1_000;

    private record Route(HostPort source, HostPort target) {}

    private final NodeConnections connections;
    private final Credentials credentials;
    private final Map<Route, Integer> ports = new ConcurrentHashMap<>();

    MigrateArguments(NodeConnections connections, Credentials credentials) {
        this.connections = connections;
        this.credentials = credentials;
    }

    /// {@return MIGRATE's AUTH or AUTH2 with a password that `target` accepts now; empty if it
    /// wants none}
    ///
    /// The target is asked first, because a MIGRATE with a wrong password may leave keys at both
    /// ends: the source sends them right behind AUTH, over a connection that may have logged in
    /// earlier.
    List<String> authOption(HostPort target) throws NodeException {
        var passwords = credentials.passwords().get().all().iterator();
        while (passwords.hasNext()) {
            var words = new ArrayList<>(credentials.authArguments(passwords.next()));
            try {
                connections.ask(target, CommandType.AUTH, new StatusOutput<>(CODEC), args(words));
                words.addFirst(words.size() == 1 ? "AUTH" : "AUTH2");
                return words;
            } catch (NodeException e) {
                if (e.wantsNoPassword()) {
                    break;
                }
                if (!e.isWrongPassword() || !passwords.hasNext()) {
                    throw e;
                }
            }
        }
        return List.of();
    }

    /// {@return the port at which `source` reaches `target`}
    ///
    /// A target may have a plain and a TLS port. The source chooses by its `tls-cluster`, whichever
    /// kind the control plane uses.
    int port(HostPort source, HostPort target) throws NodeException {
        var route = new Route(source, target);
        Integer port = ports.get(route);
        if (port == null) {
            port = askPort(source, target);
            if (ports.size() >= ROUTES_MAX) {
                forgetPorts();
            }
            ports.put(route, port);
        }
        return port;
    }

    /// Has the nodes asked again, because they may have been set up differently since.
    void forgetPorts() {
        ports.clear();
    }

    private int askPort(HostPort source, HostPort target) throws NodeException {
        try {
            for (Object node : members(source)) {
                if (field(node, "ip") instanceof String ip
                        && target.host().equals(Hosts.canonical(ip))
                        && field(node, "port") instanceof Long plain
                        && field(node, "tls-port") instanceof Long tls
                        && (plain == target.port() || tls == target.port())) {
                    var setting = array(source, CommandType.CONFIG, "GET", "tls-cluster");
                    return ("yes".equals(field(setting, "tls-cluster")) ? tls : plain).intValue();
                }
            }
        } catch (NodeException e) {
            if (e.isTransient()) {
                throw e;
            }
            LOG.info(
                    "cannot determine the target's port for MIGRATE, using the control plane's target={} reason=\"{}\"",
                    target,
                    e.text());
        }
        return target.port();
    }

    private List<Object> members(HostPort node) throws NodeException {
        var members = new ArrayList<Object>();
        for (Object shard : array(node, CommandType.CLUSTER, "SHARDS")) {
            if (field(shard, "nodes") instanceof List<?> nodes) {
                members.addAll(nodes);
            }
        }
        return members;
    }

    private List<Object> array(HostPort node, CommandType command, String... words)
            throws NodeException {
        return connections.ask(node, command, new ArrayOutput<>(CODEC), args(List.of(words)));
    }

    private static CommandArgs<byte[], byte[]> args(List<String> words) {
        var args = new CommandArgs<>(CODEC);
        words.forEach(word -> args.add(word.getBytes(UTF_8)));
        return args;
    }

    /// {@return the value after `name` in a list of names and values, with bytes as text}
    private static @Nullable Object field(Object reply, String name) {
        if (reply instanceof List<?> pairs) {
            for (int i = 0; i + 1 < pairs.size(); i += 2) {
                if (name.equals(decoded(pairs.get(i)))) {
                    return decoded(pairs.get(i + 1));
                }
            }
        }
        return null;
    }

    private static Object decoded(Object value) {
        return value instanceof byte[] bytes ? new String(bytes, UTF_8) : value;
    }
}
