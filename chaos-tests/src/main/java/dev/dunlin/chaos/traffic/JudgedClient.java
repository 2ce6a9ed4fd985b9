// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.traffic;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.RawRespClient;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Recorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A client of one node that records each of its operations in the history, and appends it to the journal of its slot.
///
/// After an unknown outcome it continues under a new process number, since the old operation may still be running.
/// Thread: one owner.
public final class JudgedClient implements KeyClient {
    /// Its timeout is shorter than that of any client.
    private static final List<String> WAIT = Request.command("WAIT", 1, 500);

    private final Recorder recorder;
    private final RawRespClient socket;
    private final String node;
    private final boolean waits;
    private final boolean readsAlone;
    private int process;

    /// A request in flight, or one that is already decided because it could not be sent.
    ///
    /// @param entryFollows whether the journal entry is sent only after the reply
    public record Pending(
            Request request, Event invoke, Optional<Outcome> unsent, boolean entryFollows) {}

    /// A client that talks to the node called `node` through `socket`, which it owns.
    JudgedClient(Recorder recorder, RawRespClient socket, String node, Durability mode) {
        this.waits = mode == Durability.ASYNC_WAIT;
        this.readsAlone = mode == Durability.LOSSLESS;
        this.recorder = recorder;
        this.socket = socket;
        this.node = node;
        this.process = recorder.newProcess();
    }

    /// A client that binds to the address of `group`.
    public JudgedClient(
            Cluster cluster, Recorder recorder, ChaosNode node, String group, Duration timeout) {
        this(cluster, recorder, cluster.client(node.address(), group, timeout), node);
    }

    /// A client whose `socket` leads to `node`, directly or through a relay.
    JudgedClient(Cluster cluster, Recorder recorder, RawRespClient socket, ChaosNode node) {
        this(recorder, socket, node.name(), cluster.settings().options().durability());
    }

    /// {@return the journal of the slot that a key is in}
    public static String journalOf(String key, Recorder recorder) {
        return key.substring(0, key.indexOf('}') + 1) + recorder.id() + ":journal";
    }

    /// {@return the node's name}
    public String node() {
        return node;
    }

    /// Opens the connection ahead of time; false when the node cannot be reached.
    public boolean tryConnect() {
        return socket.tryConnect();
    }

    /// In lossless mode, the journal entry of a read is sent after its reply. A node holds all replies of a pipeline back for a write in it,
    /// which would hide a read that does not wait for the commit. The same holds for the reply to a woken client, and to a repeat.
    @Override
    public Answer send(Request request) {
        boolean entryFollows =
                readsAlone
                        && request.journaled()
                        && (!request.isWrite()
                                || request.function().equals(Event.BLOCKING_TAKE)
                                || request.hasId());
        Answer answer = await(begin(process, request, entryFollows));
        if (!answer.isOk() || !answer.refusal().isEmpty()) {
            process = recorder.newProcess();
        }
        return answer;
    }

    /// Sends a request and does not wait for the reply. Each one gets a process number of its own.
    public Pending begin(Request request) {
        return begin(recorder.newProcess(), request, false);
    }

    /// Reads the replies of `pending`; requests must be awaited in the order of sending.
    public Answer await(Pending pending) {
        Request request = pending.request;
        List<Outcome> replies = new ArrayList<>();
        request.commands().forEach(_ -> replies.add(pending.unsent.orElseGet(socket::receive)));
        if (request.hasId()) {
            replies.replaceAll(OnceErrors::interpreted);
        }
        Outcome last = request.journaled() ? awaitEntry(pending, replies) : replies.getLast();
        Outcome outcome = replies.isEmpty() ? last : combined(request, replies);
        if (waits && request.journaled()) {
            Outcome waited = pending.unsent.orElseGet(socket::receive);
            last = afterWait(last, waited);
            outcome = afterWait(outcome, waited);
        }
        int position =
                !request.journaled()
                        ? Event.NO_ENTRY
                        : switch (last) {
                            case Outcome.Ok(Reply.Int(long length)) -> (int) length;
                            case Outcome.Fail _ -> Event.ENTRY_REFUSED;
                            default -> Event.ENTRY_UNKNOWN;
                        };
        String result =
                outcome instanceof Outcome.Ok(Reply reply) ? request.result().apply(reply) : null;
        Event.Kind kind =
                switch (outcome) {
                    case Outcome.Ok _ -> Event.Kind.OK;
                    case Outcome.Fail _ -> Event.Kind.FAIL;
                    case Outcome.Info _ -> Event.Kind.INFO;
                };
        recorder.complete(
                pending.invoke, kind, result, position, outcome.isOk() ? null : reason(outcome));
        return new Answer(
                pending.invoke.index(),
                outcome.isOk(),
                kind == Event.Kind.INFO || (outcome.isOk() && !last.isOk()),
                result,
                reason(last));
    }

    @Override
    public void close() {
        socket.close();
    }

    /// An entry must use the connection of its operation, which may be closed after an unknown outcome.
    private Outcome awaitEntry(Pending pending, List<Outcome> replies) {
        if (pending.unsent.isPresent() || !pending.entryFollows) {
            return pending.unsent.orElseGet(socket::receive);
        }
        return replies.getLast() instanceof Outcome.Info unknown
                ? unknown
                : socket.sendAll(List.of(entryOf(pending.invoke))).orElseGet(socket::receive);
    }

    private List<String> entryOf(Event invoke) {
        return Request.command("RPUSH", journalOf(invoke.key(), recorder), invoke.index());
    }

    private Pending begin(int sender, Request request, boolean entryFollows) {
        Event invoke =
                recorder.invoke(
                        sender,
                        request.workload(),
                        request.function(),
                        request.key(),
                        request.argument(),
                        node);
        List<List<String>> commands = new ArrayList<>(request.commands());
        if (request.journaled() && !entryFollows) {
            commands.add(entryOf(invoke));
            if (waits) {
                commands.add(WAIT);
            }
        }
        return new Pending(request, invoke, socket.sendAll(commands), entryFollows);
    }

    /// {@return the outcome; a success that WAIT has not confirmed becomes unknown}
    static Outcome afterWait(Outcome outcome, Outcome waited) {
        boolean confirmed = waited instanceof Outcome.Ok(Reply.Int(long replicas)) && replicas > 0;
        return confirmed || !outcome.isOk() ? outcome : new Outcome.Info("no replica confirmed it");
    }

    /// {@return what the replies to the commands of one request prove}
    private static Outcome combined(Request request, List<Outcome> replies) {
        if (!(replies.getLast() instanceof Outcome.Ok(Reply reply))) {
            return replies.getLast();
        }
        if (reply instanceof Reply.Nil && request.commands().getLast().getFirst().equals("EXEC")) {
            return new Outcome.Fail("a watched key has changed");
        }
        if (reply instanceof Reply.Array(List<Reply> items)
                && items.stream().anyMatch(Reply.Failure.class::isInstance)) {
            return new Outcome.Info(reply.asText());
        }
        // Requests on streams begin with XGROUP CREATE, whether the group exists or not.
        return replies.stream()
                .filter(each -> !each.isOk() && !reason(each).startsWith("BUSYGROUP"))
                .<Outcome>map(each -> new Outcome.Info(reason(each)))
                .findFirst()
                .orElse(replies.getLast());
    }

    private static String reason(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Ok _ -> "";
            case Outcome.Fail(String reason) -> reason;
            case Outcome.Info(String reason) -> reason;
        };
    }
}
