// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.restart;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.ProbeResult;
import dev.dunlin.base.cluster.ProbeResult.Kind;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.cluster.PeerCall;
import dev.dunlin.node.cluster.PeerCredentials;
import dev.dunlin.node.loop.NodeLoop;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// Tries one member as the restarted node would: first its bus port, then in the same shard a replica's login.
///
/// The password is sent only after the member has shown its id on the bus.
///
/// Thread: the node's loop.
final class PeerProbe {
    /// It changes only its own connection, and is answered in every state of a node.
    private static final List<String> HANDSHAKE = List.of("REPLCONF", "capa", "psync2");

    private final NodeLoop loop;
    private final NextStart next;
    private final NodeView peer;
    private final Runnable onEnd;
    private final List<Channel> sockets = new ArrayList<>();
    private Kind stage = Kind.BUS_FAILS;
    private boolean ended;

    /// Empty after a success.
    private String failure = "no answer";

    PeerProbe(NodeLoop loop, NextStart next, NodeView peer, Runnable onEnd) {
        this.loop = loop;
        this.next = next;
        this.peer = peer;
        this.onEnd = onEnd;
    }

    /// @param replicationPort empty for a member of another shard
    void start(OptionalInt replicationPort) {
        String ip = peer.address().ip();
        if (ip.isEmpty()) {
            end("its IP address is not known");
            return;
        }
        var ping =
                new BusPing(
                        peer.id(),
                        () -> replicationPort.ifPresentOrElse(this::logIn, () -> end("")),
                        this::end);
        PeerCall.connect(
                        loop,
                        () -> keep(next.security().toBus(reason -> end(reason.text()))),
                        ip,
                        peer.address().busPort(),
                        RestartProbe.TIMEOUT_MS,
                        ping)
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        end("no connection: " + connected.cause().getMessage());
                    }
                });
    }

    private void logIn(int port) {
        if (!ended && stage == Kind.BUS_FAILS) {
            stage = Kind.REPLICATION_FAILS;
            new PeerCall(
                            peer.id(),
                            PeerCredentials.of(next.settings()),
                            HANDSHAKE,
                            RestartProbe.TIMEOUT_MS,
                            _ -> end(""),
                            this::refused)
                    .send(loop, () -> keep(next.security().toPrimary()), peer.address().ip(), port);
        }
    }

    private void refused(String reason) {
        if (reason.startsWith("-NOPERM") && reason.contains("'cluster")) {
            // The login has worked, and a replica can do without CLUSTER MYID.
            end("");
        } else {
            // An error may quote the arguments of AUTH.
            end(
                    reason.startsWith("-")
                            ? "the peer answers " + reason.substring(1).split("['`]", 2)[0].strip()
                            : reason);
        }
    }

    private Channel keep(Channel socket) {
        sockets.add(socket);
        return socket;
    }

    private void end(String reason) {
        if (!ended) {
            failure = reason;
            close();
            loop.offer(onEnd);
        }
    }

    void close() {
        ended = true;
        sockets.stream().filter(Channel::isRegistered).forEach(Channel::close);
    }

    boolean hasEnded() {
        return ended;
    }

    Optional<ProbeResult> failure() {
        return failure.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new ProbeResult(
                                stage,
                                HostPort.text(peer.address().ip(), peer.address().port()),
                                failure));
    }
}
