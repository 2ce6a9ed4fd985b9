// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.traffic.Answer;
import dev.dunlin.chaos.traffic.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One step of one client on one key.
///
/// Thread: the client's.
public final class Session {
    private final String workload;
    private final KeySequence keys;
    private final KeySequence.Turn turn;
    private final Client client;

    /// What a client keeps between its steps.
    ///
    /// @param primary sends to the primary of the key's slot
    /// @param replica sends to a replica
    /// @param values gives numbers that no other client of the workload gets
    record Client(
            Function<Request, Answer> primary,
            Consumer<Request> replica,
            SplittableRandom random,
            AtomicLong values,
            Resender resender) {}

    Session(String workload, KeySequence keys, KeySequence.Turn turn, Client client) {
        this.workload = workload;
        this.keys = keys;
        this.turn = turn;
        this.client = client;
    }

    String key() {
        return keys.key(turn.number());
    }

    /// {@return a further key that belongs to this one}
    String key(Object part) {
        return key() + ":" + part;
    }

    /// {@return how many steps have used the key before}
    int step() {
        return turn.step();
    }

    /// {@return the same step on one of the last `count` keys}
    Session earlier(int count) {
        return new Session(
                workload,
                keys,
                new KeySequence.Turn(Math.max(0, turn.number() - random(count)), 1),
                client);
    }

    int random(int bound) {
        return client.random.nextInt(bound);
    }

    long unique() {
        return client.values.incrementAndGet();
    }

    /// {@return one of the last values that [#unique] has given to any client}
    long recent() {
        return client.values.get() - random(8);
    }

    Request request(String function, Object argument, List<List<String>> commands) {
        return new Request(workload, function, key(), argument.toString(), commands);
    }

    /// Sends one command.
    ///
    /// @return its result, unless it is nil or the connection has changed
    Optional<String> call(String function, Object argument, Object... command) {
        return send(request(function, argument, List.of(Request.command(command))));
    }

    /// Reads with several commands in one transaction. Their results are joined by `|`.
    Optional<String> read(List<List<String>> commands, Function<Reply, @Nullable String> part) {
        return send(transaction(Event.READ, "", commands, part));
    }

    Request transaction(
            String function,
            Object argument,
            List<List<String>> commands,
            Function<Reply, @Nullable String> part) {
        List<List<String>> all = new ArrayList<>(commands);
        all.addFirst(List.of("MULTI"));
        all.add(List.of("EXEC"));
        return request(function, argument, all)
                .withResult(
                        reply -> items(reply).stream().map(part).collect(Collectors.joining("|")));
    }

    Optional<String> send(Request request) {
        return attempt(request).value();
    }

    Answer attempt(Request request) {
        Answer answer = client.primary.apply(request);
        if (answer.unknown() && request.isWrite()) {
            keys.unknownOutcome(turn.number());
        }
        return answer;
    }

    Resender resender() {
        return client.resender;
    }

    void sendToReplica(Request request) {
        client.replica.accept(request);
    }

    /// {@return the elements of an array; any other reply is its own only element, and will not fit the model}
    static List<Reply> items(Reply reply) {
        return reply instanceof Reply.Array(List<Reply> items) ? items : List.of(reply);
    }

    static String sorted(Reply reply) {
        return items(reply).stream().map(Reply::asText).sorted().collect(Collectors.joining(","));
    }
}
