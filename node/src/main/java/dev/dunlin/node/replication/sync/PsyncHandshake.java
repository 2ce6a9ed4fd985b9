// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.formats.codec.IntegerText;
import dev.dunlin.node.replication.log.ReplicationId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The handshake between a replica and its primary, from the first PING to the reply to PSYNC. No
/// I/O: lines and times go in, commands to send and the outcome come out.
///
/// ```
/// AWAIT_PONG -> AWAIT_REPLIES (AUTH, REPLCONF ..., pipelined) -> [AWAIT_NODE_ID] -> AWAIT_PSYNC -> DONE
///      |                |                                              |                 |
///      +----------------+----------------------------------------------+-----------------+-> DONE with GiveUp
/// ```
///
/// In a cluster, another node may have started at the primary's address. So the replica checks the node id before PSYNC: with
/// [#NODE_ID_OPTION], or with CLUSTER MYID if the primary does not know that option. If the replica's user may run neither, the
/// sync goes on without the check.
///
/// Each line from the primary answers one command, in order; an empty line is a keepalive. Connecting may take `timeoutMs`, and
/// so may the handshake after it. A keepalive before the reply to PSYNC restarts that time.
///
/// Thread: none of its own.
public final class PsyncHandshake {
    /// Longest line accepted.
    public static final int LINE_BYTES_MAX = 4096;

    /// The option of REPLCONF that names the node id which the replica expects. Another node answers with [#WRONG_NODE].
    public static final String NODE_ID_OPTION = "dunlin-node-id";

    /// The error code of a node that does not have the expected id.
    public static final String WRONG_NODE = "WRONGNODE";

    /// The version of Valkey whose files we can read. Valkey 9 sends field TTLs only to replicas
    /// that name it or a later one.
    private static final String VALKEY_VERSION = "9.0.0";

    /// What happened.
    public sealed interface Event {
        /// The connection is open.
        record Connected(long steadyMs) implements Event {}

        /// A line came, without its line end; empty for a keepalive.
        record Line(String text, long steadyMs) implements Event {}

        /// Time passed.
        record Tick(long steadyMs) implements Event {}
    }

    /// What to do, in this order.
    public sealed interface Action {
        /// Send one command as a RESP array.
        record SendCommand(List<String> arguments) implements Action {}

        /// Send `line` and a line end: the old SYNC is an inline command.
        record SendInline(String line) implements Action {}

        /// The primary sends its whole data set on this connection.
        ///
        /// @param id the primary's replication id, or empty when it sent no valid one
        /// @param offset the offset that the data set corresponds to, or -1 when it is not known
        /// @param sharedOffset up to where the data set contains the history that we asked for; only Dunlin says so
        record FullSync(Optional<ReplicationId> id, long offset, OptionalLong sharedOffset)
                implements Action {}

        /// The command stream continues from the requested offset.
        ///
        /// @param id the primary's replication id, or empty when it sent none: then it is the id that we asked for
        record PartialSync(Optional<ReplicationId> id) implements Action {}

        /// Close the connection and try again later.
        record GiveUp(Failure failure, String detail) implements Action {}
    }

    /// Why a handshake ended without a sync.
    public enum Failure {
        /// The primary refused PING for a reason other than a missing password.
        PING_REFUSED,
        /// The password is wrong, or a primary outside a cluster has none.
        AUTH_REFUSED,
        /// The primary is loading, or has no link to its own primary. A later attempt may succeed.
        NOT_READY,
        /// The node at the primary's address has another node id, or is not in cluster mode.
        WRONG_NODE,
        /// The peer refused to take over as primary.
        FAILOVER_REFUSED,
        /// The primary was silent for too long.
        TIMED_OUT
    }

    /// What the replica tells the primary about itself.
    ///
    /// @param user `masteruser`, used only with a password
    /// @param password `masterauth`
    /// @param listeningPort port at which clients reach this node
    /// @param announceIp `replica-announce-ip`
    public record Identity(
            Optional<String> user,
            Optional<String> password,
            int listeningPort,
            Optional<String> announceIp) {}

    private enum State {
        AWAIT_CONNECTION,
        AWAIT_PONG,
        AWAIT_REPLIES,
        AWAIT_NODE_ID,
        AWAIT_PSYNC,
        DONE
    }

    private enum Expected {
        AUTH,
        REPLCONF,
        NODE_ID
    }

    private final Identity identity;
    private final Optional<NodeId> primaryId;
    private final PsyncRequest request;
    private long timeoutMs;
    private final ArrayDeque<Expected> expected = new ArrayDeque<>();
    private State state = State.AWAIT_CONNECTION;
    private long lastHeardMs;
    private boolean valkey;
    private boolean redis;
    private @Nullable ReplicaIdentity member;
    private @Nullable NodeId ownId;

    /// @param primaryId the node id that the primary must have; empty outside a cluster
    /// @param timeoutMs `repl-timeout`
    /// @param startedMs when the connection attempt began
    public PsyncHandshake(
            Identity identity,
            Optional<NodeId> primaryId,
            PsyncRequest request,
            long timeoutMs,
            long startedMs) {
        this.primaryId = primaryId;
        this.identity = identity;
        this.request = request;
        this.timeoutMs = timeoutMs;
        this.lastHeardMs = startedMs;
    }

    /// Tells the primary who this node is in its cluster, and in lossless mode. Call this before the first event.
    public void introduce(@Nullable NodeId asNode, @Nullable ReplicaIdentity asMember) {
        ownId = asNode;
        member = asMember;
    }

    /// Applies a new value of `repl-timeout` to the current wait.
    public void timeout(long newTimeoutMs) {
        timeoutMs = newTimeoutMs;
    }

    /// {@return whether the handshake is over, with or without a sync}
    public boolean done() {
        return state == State.DONE;
    }

    /// {@return whether JSON commands of this primary have Valkey's rules} Valkey knows the option `version`, but not
    /// [ReplicaOptions#JSON].
    public boolean hasValkeyJson() {
        return valkey;
    }

    /// {@return whether the primary is Redis, which does not know the option `version`}
    public boolean hasRedisJson() {
        return redis;
    }

    /// {@return whether the connection is not open yet}
    public boolean connecting() {
        return state == State.AWAIT_CONNECTION;
    }

    /// Processes an event and returns what to do. No more lines may be passed in once the handshake is [#done].
    public List<Action> step(Event event) {
        return switch (event) {
            case Event.Connected(long steadyMs) -> onConnected(steadyMs);
            case Event.Line(String text, long steadyMs) -> onLine(text, steadyMs);
            case Event.Tick(long steadyMs) -> onTick(steadyMs);
        };
    }

    private List<Action> onConnected(long steadyMs) {
        if (state != State.AWAIT_CONNECTION) {
            throw Invariant.broken("connected in state " + state);
        }
        lastHeardMs = steadyMs;
        state = State.AWAIT_PONG;
        return List.of(command("PING"));
    }

    private List<Action> onTick(long steadyMs) {
        if (state == State.DONE || steadyMs - lastHeardMs < timeoutMs) {
            return List.of();
        }
        return giveUp(Failure.TIMED_OUT, "no answer in state " + state);
    }

    private List<Action> onLine(String line, long steadyMs) {
        return switch (state) {
            case AWAIT_CONNECTION, DONE -> throw Invariant.broken("line in state " + state);
            case AWAIT_PONG -> line.isEmpty() ? List.of() : onPong(line);
            case AWAIT_REPLIES -> line.isEmpty() ? List.of() : onReply(line);
            // The id is a bulk string: a line with its length comes first.
            case AWAIT_NODE_ID ->
                    line.isEmpty() || line.startsWith("$") ? List.of() : onNodeId(line);
            case AWAIT_PSYNC -> {
                lastHeardMs = steadyMs;
                yield line.isEmpty() ? List.of() : onPsyncReply(line);
            }
        };
    }

    private List<Action> onPong(String line) {
        // A primary that asks for a password is alive too; AUTH comes next.
        boolean alive =
                line.startsWith("+")
                        || line.startsWith("-NOAUTH")
                        || line.startsWith("-NOPERM")
                        || line.startsWith("-ERR operation not permitted");
        if (!alive) {
            return giveUp(Failure.PING_REFUSED, line);
        }
        // The primary would close the connection at the long REPLCONF, which hides the cause.
        if (line.startsWith("-NOAUTH") && identity.password().isEmpty()) {
            return giveUp(
                    Failure.AUTH_REFUSED,
                    "the primary needs a password, but masterauth is not set");
        }
        List<Action> actions = new ArrayList<>();
        identity.password()
                .ifPresent(password -> {
                    actions.add(
                            identity.user()
                                    .map(user -> command("AUTH", user, password))
                                    .orElseGet(() -> command("AUTH", password)));
                    expected.add(Expected.AUTH);
                });
        actions.add(replconf("listening-port", Integer.toString(identity.listeningPort())));
        identity.announceIp().ifPresent(ip -> actions.add(replconf("ip-address", ip)));
        // A primary stops at the first option that it does not know, and names it in its error.
        actions.add(
                replconf(
                        "capa",
                        "eof",
                        "capa",
                        "psync2",
                        "capa",
                        ReplicaOptions.FIELD_TIMES,
                        "capa",
                        ReplicaOptions.RDB_14,
                        "capa",
                        ReplicaOptions.RECEIPTS,
                        "version",
                        VALKEY_VERSION,
                        ReplicaOptions.JSON,
                        "yes"));
        if (ownId != null) {
            actions.add(replconf(ReplicaOptions.OWN_NODE_ID, ownId.value()));
        }
        if (member != null) {
            actions.add(replconf(ReplicaIdentity.OPTION, member.toString()));
        }
        primaryId.ifPresent(id -> {
            actions.add(command("REPLCONF", NODE_ID_OPTION, id.value()));
            expected.add(Expected.NODE_ID);
        });
        state = State.AWAIT_REPLIES;
        return actions;
    }

    private Action replconf(String... options) {
        expected.add(Expected.REPLCONF);
        List<String> words = new ArrayList<>();
        words.add("REPLCONF");
        words.addAll(List.of(options));
        return new Action.SendCommand(words);
    }

    private List<Action> onReply(String line) {
        Expected answered = expected.remove();
        // Outside a cluster, only the password shows that this is the intended primary.
        boolean openMember = primaryId.isPresent() && NodeLogin.isNotNeeded(line);
        if (answered == Expected.AUTH && line.startsWith("-") && !openMember) {
            return giveUp(Failure.AUTH_REFUSED, line);
        }
        if (answered == Expected.NODE_ID && line.startsWith("-")) {
            if (!isUnsupported(line)) {
                return nodeIdRefused(line);
            }
            state = State.AWAIT_NODE_ID;
            return List.of(command("CLUSTER", "MYID"));
        }
        valkey |= line.equals("-ERR Unrecognized REPLCONF option: " + ReplicaOptions.JSON);
        redis |= line.equals("-ERR Unrecognized REPLCONF option: version");
        // An old primary may not know every option, so other errors are ignored.
        return expected.isEmpty() ? psync() : List.of();
    }

    private List<Action> onNodeId(String line) {
        if (line.startsWith("-")) {
            return isUnsupported(line) ? psync() : nodeIdRefused(line);
        }
        NodeId wanted = primaryId.orElseThrow();
        return line.equals(wanted.value())
                ? psync()
                : giveUp(Failure.WRONG_NODE, "this is node " + line + ", not " + wanted);
    }

    /// {@return whether the error says that the primary lacks the command or option, or that our user may not run it}
    private static boolean isUnsupported(String error) {
        return error.startsWith("-NOPERM")
                || error.startsWith("-ERR Unrecognized REPLCONF option")
                || error.startsWith("-ERR unknown command");
    }

    private List<Action> nodeIdRefused(String error) {
        Failure failure =
                switch (error.split(" ", 2)[0]) {
                    case "-NOAUTH" -> Failure.AUTH_REFUSED;
                    case "-" + WRONG_NODE, "-ERR" -> Failure.WRONG_NODE;
                    default -> Failure.NOT_READY;
                };
        return giveUp(failure, error);
    }

    private List<Action> psync() {
        state = State.AWAIT_PSYNC;
        String offset = Long.toString(request.nextByte());
        return List.of(
                request.failover()
                        ? command("PSYNC", request.idText(), offset, "FAILOVER")
                        : command("PSYNC", request.idText(), offset));
    }

    private List<Action> onPsyncReply(String line) {
        String[] words = line.split(" ");
        return switch (words[0].toUpperCase(Locale.ROOT)) {
            case "+FULLRESYNC" -> finish(fullSync(words));
            case "+CONTINUE" ->
                    finish(
                            new Action.PartialSync(
                                    words.length > 1
                                            ? ReplicationId.parse(words[1])
                                            : Optional.empty()));
            case String _ when request.failover() -> giveUp(Failure.FAILOVER_REFUSED, line);
            case "-NOMASTERLINK", "-LOADING" -> giveUp(Failure.NOT_READY, line);
            // A primary older than PSYNC. It sends its data set without a replication id.
            default ->
                    finish(
                            new Action.SendInline("SYNC"),
                            new Action.FullSync(Optional.empty(), -1, OptionalLong.empty()));
        };
    }

    private static Action fullSync(String[] words) {
        Optional<ReplicationId> id =
                words.length > 1 ? ReplicationId.parse(words[1]) : Optional.empty();
        long offset = words.length > 2 ? IntegerText.parseOr(words[2], -1) : -1;
        long shared = words.length > 3 ? IntegerText.parseOr(words[3], -1) : -1;
        return offset < 0
                ? new Action.FullSync(Optional.empty(), -1, OptionalLong.empty())
                : new Action.FullSync(
                        id, offset, shared < 0 ? OptionalLong.empty() : OptionalLong.of(shared));
    }

    private List<Action> giveUp(Failure failure, String detail) {
        return finish(new Action.GiveUp(failure, detail));
    }

    private List<Action> finish(Action... actions) {
        state = State.DONE;
        return List.of(actions);
    }

    private static Action command(String... words) {
        return new Action.SendCommand(List.of(words));
    }
}
