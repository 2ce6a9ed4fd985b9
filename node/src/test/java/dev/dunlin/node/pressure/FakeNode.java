// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import dev.dunlin.node.pressure.QueuePlace.Answer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/// A real [MemoryQueue], with clients that only count bytes. The room is 64 MiB, so the reserve is 8 MiB and a medium demand at most 1 MiB.
final class FakeNode implements Meter {
    static final long MIB = 1 << 20;
    static final long ROOM_BYTES = 64 * MIB;

    final MemoryQueue queue = new MemoryQueue(this, () -> {});
    private final List<FakeClient> clients = new ArrayList<>();

    /// What the log or the pool's overhead takes from the room.
    long withheldBytes;

    long nowMs;

    final class FakeClient implements Holder {
        final QueuePlace place = queue.join(this);
        long inputBytes;
        long unreadBytes;
        long messageBytes;
        long stuckMs;

        /// The last answer of the queue.
        Answer answer = Answer.GO;

        private Runnable retry = () -> {};

        /// Sends a command whose reply has a known length, and does not read that.
        FakeClient reads(long bytes) {
            return asks(() -> place.mayReply(0, bytes, bytes, false), () -> replied(bytes));
        }

        /// The same for a script.
        FakeClient runsScript(long shape, long replyBytes) {
            return asks(
                    () -> place.mayRunUnknown(0, shape) ? Answer.GO : Answer.WAIT,
                    () -> replied(replyBytes));
        }

        /// Begins a long request.
        FakeClient uploads(long bytes) {
            return asks(() -> place.mayKeepInput(bytes, bytes), () -> inputBytes = bytes);
        }

        private FakeClient asks(Supplier<Answer> question, Runnable onGo) {
            retry =
                    () -> {
                        answer = question.get();
                        if (answer == Answer.GO) {
                            onGo.run();
                        }
                    };
            retry.run();
            return this;
        }

        private void replied(long bytes) {
            unreadBytes += bytes;
            place.ran(false);
        }

        void leaves() {
            place.leave();
            clients.remove(this);
        }

        @Override
        public long bufferBytes() {
            return inputBytes + unreadBytes();
        }

        @Override
        public long unreadBytes() {
            return unreadBytes + messageBytes;
        }

        @Override
        public long messageBytes() {
            return messageBytes;
        }

        @Override
        public long stuckMs() {
            return stuckMs;
        }

        @Override
        public boolean hasUnreadWriteReply() {
            return false;
        }
    }

    FakeClient connect() {
        var client = new FakeClient();
        clients.add(client);
        return client;
    }

    /// Lets time pass, and then takes a round to its end.
    Blocked serveAfter(long ms) {
        nowMs += ms;
        queue.forgetOld();
        Round round = queue.serve();
        for (Holder holder = round.next(); holder != null; holder = round.next()) {
            ((FakeClient) holder).retry.run();
        }
        return round.blocked();
    }

    Blocked serve() {
        return serveAfter(0);
    }

    @Override
    public PressureRules rules(long unqueuedBytes, long moreBytes) {
        long takenBytes = clients.stream().mapToLong(Holder::bufferBytes).sum();
        return new PressureRules(ROOM_BYTES - withheldBytes, ROOM_BYTES, 8 * MIB, 0, takenBytes);
    }

    @Override
    public long unaskedBytes() {
        return PressureRules.unaskedBytes(ROOM_BYTES, clients.size());
    }

    @Override
    public Collection<QueuePlace> places() {
        return clients.stream().map(client -> client.place).toList();
    }

    @Override
    public long nowMs() {
        return nowMs;
    }
}
