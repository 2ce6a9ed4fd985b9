// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import dev.dunlin.chaos.checker.Resends;
import dev.dunlin.chaos.traffic.Pace;
import dev.dunlin.chaos.traffic.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Sends the requests of one client until they have an answer, and repeats finished ones. Each attempt is an operation of the history.
///
/// Thread: the client's.
final class Resender {
    private static final double ATTEMPTS_PER_SECOND = 20;
    private static final int REMEMBERED = 16;

    private final RequestIds ids;
    private final BooleanSupplier stopped;
    private final Pace pace = new Pace(ATTEMPTS_PER_SECOND);

    /// The newest comes first.
    private final List<WithId> finished = new ArrayList<>();

    private record WithId(RequestIds.Id id, Request plain) {
        Request request(boolean fetch) {
            List<String> last = new ArrayList<>(id.prefix());
            if (fetch) {
                last.add("FETCH");
            }
            List<List<String>> commands = new ArrayList<>(plain.commands());
            last.addAll(commands.removeLast());
            commands.add(last);
            return new Request(
                            plain.workload(),
                            fetch ? Resends.FETCH : plain.function(),
                            plain.key(),
                            id.text() + " " + plain.argument(),
                            commands)
                    .withResult(plain.result());
        }

        /// Only a session's request can be cancelled.
        Request repeat(Session session) {
            return request(!id.isOwn() && session.random(5) == 0);
        }
    }

    /// @param stopped ends the attempts when the traffic ends
    Resender(RequestIds ids, BooleanSupplier stopped) {
        this.ids = ids;
        this.stopped = stopped;
    }

    void sendWithoutId(Session session, Request request) {
        untilAnswered(session, () -> request);
    }

    /// After a failed attempt another node may serve the slot, so the request before is repeated too: its receipt was the last to travel.
    void sendWithId(Session session, Request plain) {
        var sent = new WithId(session.random(3) == 0 ? ids.own() : ids.ofSession(), plain);
        if (!session.attempt(sent.request(false)).isOk()) {
            if (!untilAnswered(session, () -> sent.repeat(session))) {
                return;
            }
            repeatFinished(session, 1);
        }
        ids.finish(sent.id);
        finished.addFirst(sent);
        if (finished.size() > REMEMBERED) {
            finished.removeLast();
        }
    }

    /// Repeats one of the last `count` requests that were finished, as a copy that the network has delayed would.
    void repeatFinished(Session session, int count) {
        if (!finished.isEmpty()) {
            WithId late = finished.get(session.random(Math.min(count, finished.size())));
            untilAnswered(session, () -> late.repeat(session));
        }
    }

    /// {@return false if the traffic has ended first}
    private boolean untilAnswered(Session session, Supplier<Request> attempt) {
        for (; !stopped.getAsBoolean(); pace.await()) {
            if (session.attempt(attempt.get()).isOk()) {
                return true;
            }
        }
        return false;
    }
}
