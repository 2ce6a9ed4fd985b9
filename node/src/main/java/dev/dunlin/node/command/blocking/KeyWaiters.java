// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.blocking;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.command.link.ClientRoom;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.loop.Timer;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.tracking.Tracker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Clients that are blocked until a key has something for them, as with BLPOP.
///
/// After a command or a whole transaction has changed a key, the commands of the clients that wait for it run again from the
/// start; the client that came first is served first. So a blocking command is an ordinary handler that calls
/// `CommandContext.block` when it finds nothing. Redis does the same since 7.2.
///
/// The clients of a key that wait for the same thing form a queue. When the first finds nothing, the others are not tried.
///
/// Thread: owned by the node's loop. Each wait is charged to its client.
public final class KeyWaiters {
    /// How much longer a request with an id waits each time that its timeout cannot be stored yet.
    private static final long HELD_TIMEOUT_MS = 100;

    /// About what a wait takes of the Java heap for each of its keys, besides the name.
    private static final int KEY_BYTES = 420;

    /// What a command waits for.
    ///
    /// @param keys names of the keys; a change of any of them may end the wait
    /// @param kinds the kinds of value ([dev.dunlin.store.keyspace.ValueKind]) for which the command
    ///     is retried
    /// @param alsoWithoutKey whether to retry also when a key is deleted or gets a value of another
    ///     kind
    /// @param timeoutMs 0 for no timeout
    /// @param timedOut writes the reply after the timeout
    /// @param retryMs after how long to retry even if no key has changed; 0 for never
    /// @param conditions for each key, what the command needs of it besides its kind. If a command finds nothing, one with an equal condition
    ///     must find nothing in that key either, and must have the same `retryMs`.
    public record Wish(
            List<byte[]> keys,
            IntPredicate kinds,
            boolean alsoWithoutKey,
            long timeoutMs,
            Consumer<ReplyWriter> timedOut,
            long retryMs,
            List<?> conditions) {
        private Need need(int key) {
            return new Need(kinds, alsoWithoutKey, conditions.get(key));
        }
    }

    /// What runs the commands of waiting clients.
    public interface Engine {
        /// Switches to the client whose command runs next.
        void enter(Client client, long unixMs);

        /// {@return whether the key has a value of one of these kinds}
        boolean holds(KeyName key, IntPredicate kinds);

        /// {@return whether the command would have to wait if it arrived now, for example for a pause or a migration}
        boolean isHeld(Client client, Command command, Args args);

        /// Runs the command again.
        ///
        /// @return false if there is no room for its reply; then it has changed nothing
        boolean retry(Client client, Command command, Args args, ReplyWriter reply);

        /// {@return whether that command has changed nothing so far}
        boolean hasChangedNothing();

        /// {@return the error that ends the wait, such as a redirect to another node, or null if the client may stay}
        @Nullable RespError endOfWait(Client client, Command command, Args args);

        /// {@return the reply if the client's request has an id, and another copy of it has ended; else null}
        @Nullable Consumer<ReplyWriter> answerOfReceipt(Client client);

        /// Stores the receipt of a request with an id whose wait has timed out. Without it, a late copy could still take an element.
        ///
        /// @return the reply: `timedOut`, or why the node refuses writes; null while writes are held
        @Nullable Consumer<ReplyWriter> timedOut(
                Client client,
                Command command,
                Args args,
                Consumer<ReplyWriter> timedOut,
                ReplyWriter scratch);
    }

    /// What the clients of one queue have in common.
    private record Need(IntPredicate kinds, boolean alsoWithoutKey, Object condition) {}

    /// The first client of a queue. The one that has waited longest is the least.
    private record Head(Waiter waiter, SequencedSet<Waiter> queue) implements Comparable<Head> {
        @Override
        public int compareTo(Head other) {
            return Long.compare(waiter.arrival, other.waiter.arrival);
        }
    }

    private static long heapBytes(Wish wish) {
        long bytes = 0;
        for (byte[] key : wish.keys) {
            bytes += KEY_BYTES + key.length;
        }
        return bytes;
    }

    private static final class Waiter implements ClientWait {
        private final KeyWaiters owner;
        private final Client client;
        private final QueuedCommand command;
        private final List<KeyName> keys;
        private final Wish wish;
        private final long arrival;
        private @Nullable Timer timer;
        private @Nullable Timer retryTimer;
        private boolean waiting = true;

        /// Whether the current try has found nothing either, so that the client goes on waiting.
        private boolean asksAgain;

        Waiter(KeyWaiters owner, Client client, QueuedCommand command, Wish wish) {
            this.owner = owner;
            this.client = client;
            this.command = command;
            this.wish = wish;
            this.arrival = owner.arrivals++;
            this.keys =
                    wish.keys.stream().map(name -> new KeyName(client.database(), name)).toList();
        }

        @Override
        public Kind kind() {
            return Kind.COMMAND;
        }

        @Override
        public void cancel() {
            owner.remove(this);
        }

        @Override
        public boolean endsWithInput() {
            return true;
        }

        @Override
        public boolean endsWithRole() {
            return true;
        }

        @Override
        public boolean hasTimeout() {
            return timer != null;
        }

        @Override
        public boolean runsAgain() {
            return owner.trying != this || asksAgain;
        }

        @Override
        public Consumer<ReplyWriter> timedOut() {
            return wish.timedOut;
        }

        private void end(Consumer<ReplyWriter> reply) {
            owner.remove(this);
            client.link().endWait(reply);
        }
    }

    private final NodeServices services;
    private final Args args;
    private final ReplyWriter reply = new ReplyWriter(PooledByteBufAllocator.DEFAULT);
    private final Map<KeyName, Map<Need, SequencedSet<Waiter>>> byKey = new HashMap<>();
    private final Set<Waiter> all = new LinkedHashSet<>();

    /// For each key, how many waits end also when it is deleted.
    private final Map<KeyName, Integer> waitsAlsoDeleted = new HashMap<>();

    /// The keys to try, each with whether only a timer has made it ready.
    private final SequencedMap<KeyName, Boolean> ready = new LinkedHashMap<>();

    /// Keys whose first client waits for memory, or whose write was held. They are tried again at the next tick.
    private final Set<KeyName> postponed = new LinkedHashSet<>();

    private final EqualAnswers answers = new EqualAnswers();
    private @Nullable Engine engine;
    private @Nullable Waiter trying;
    private long arrivals;
    private boolean admissionChanged;

    /// @param args used only by this class
    public KeyWaiters(NodeServices services, Args args) {
        this.services = services;
        this.args = args;
    }

    /// Must be called before a client waits.
    public void attach(Engine runner) {
        engine = runner;
        reply.unchanged(runner::hasChangedNothing);
    }

    private Engine engine() {
        return Objects.requireNonNull(engine);
    }

    /// {@return whether no client is waiting} Writes check this first, because then they need not copy the key.
    public boolean isEmpty() {
        return byKey.isEmpty();
    }

    /// {@return how many keys clients wait for}
    public int keys() {
        return byKey.size();
    }

    /// {@return how many of [#keys] have a client whose wait ends also when the key is deleted}
    public int keysAlsoDeleted() {
        return waitsAlsoDeleted.size();
    }

    /// {@return whether [#serve] has work}
    public boolean hasReady() {
        return !ready.isEmpty() || admissionChanged;
    }

    /// Checks after the running command whether each client may still wait. At the next tick, the reason for a
    /// refusal could be gone.
    public void admissionChanged() {
        admissionChanged = true;
    }

    /// Blocks a client whose command has found nothing.
    ///
    /// @param command the command to retry; released here if the client was waiting before and this
    ///     was another try
    public void await(Client client, QueuedCommand command, Wish wish) {
        Waiter again = trying;
        if (again != null && again.client == client) {
            again.asksAgain = true;
            retryAfter(again, wish.retryMs);
            command.release();
            return;
        }
        // The copy of the command is not in the heap, but it needs a limit too.
        long bytes = heapBytes(wish) + command.memoryBytes();
        if (!client.heap().hasRoom(bytes)) {
            command.release();
            throw new CommandException(HeapRoom.KEPT_FULL);
        }
        client.heap().charge(bytes);
        var waiter = new Waiter(this, client, command, wish);
        all.add(waiter);
        for (int i = 0; i < waiter.keys.size(); i++) {
            byKey.computeIfAbsent(waiter.keys.get(i), _ -> HashMap.newHashMap(1))
                    .computeIfAbsent(wish.need(i), _ -> LinkedHashSet.newLinkedHashSet(1))
                    .add(waiter);
        }
        countAlsoDeleted(waiter, 1);
        client.block(waiter);
        retryAfter(waiter, wish.retryMs);
        if (wish.timeoutMs > 0) {
            waiter.timer = services.after(wish.timeoutMs, () -> timeOut(waiter));
        }
    }

    private void timeOut(Waiter waiter) {
        Client client = waiter.client;
        if (endedByReceipt(waiter)) {
            return;
        }
        Consumer<ReplyWriter> answer = waiter.wish.timedOut;
        if (client.requestId() != null) {
            waiter.command.bindTo(args);
            reply.begin(client.resp3());
            answer = engine().timedOut(client, waiter.command.command(), args, answer, reply);
        }
        if (answer == null) {
            waiter.timer = services.after(HELD_TIMEOUT_MS, () -> timeOut(waiter));
        } else {
            waiter.end(answer);
        }
    }

    private boolean endedByReceipt(Waiter waiter) {
        Consumer<ReplyWriter> answer = engine().answerOfReceipt(waiter.client);
        if (answer != null) {
            waiter.end(answer);
        }
        return answer != null;
    }

    /// Treats the waiter's first key as changed after a time. The command runs again after the next command of any client, or at the next tick.
    private void retryAfter(Waiter waiter, long delayMs) {
        if (waiter.retryTimer != null) {
            waiter.retryTimer.cancel();
        }
        if (delayMs > 0) {
            waiter.retryTimer =
                    services.after(delayMs, () -> ready.putIfAbsent(waiter.keys.getFirst(), true));
        }
    }

    /// Called when a key has changed, but only if clients are waiting ([#isEmpty]).
    public void changed(int database, byte[] name) {
        var key = new KeyName(database, name);
        if (byKey.containsKey(key)) {
            ready.put(key, false);
        }
    }

    /// Called when any key of a database may have changed.
    public void databaseChanged(int database) {
        byKey.keySet().stream()
                .filter(key -> key.database() == database)
                .forEach(key -> ready.put(key, false));
    }

    /// Tries the commands of the clients whose keys have changed. If such a command changes further
    /// keys, the clients that wait for those follow.
    public void serve(long unixMs) {
        try {
            while (!ready.isEmpty()) {
                var next = ready.pollFirstEntry();
                serve(next.getKey(), unixMs, next.getValue());
            }
        } finally {
            answers.clear();
        }
        if (admissionChanged) {
            admissionChanged = false;
            check(unixMs);
        }
    }

    /// Tries the clients of postponed keys again.
    private void servePostponed(long unixMs) {
        if (postponed.isEmpty()) {
            return;
        }
        List<KeyName> keys = List.copyOf(postponed);
        postponed.clear();
        try {
            keys.forEach(key -> serve(key, unixMs, true));
        } finally {
            answers.clear();
        }
    }

    /// @param late whether no write has just run on the key, so that writes may be held now
    private void serve(KeyName key, long unixMs, boolean late) {
        var heads = new PriorityQueue<Head>();
        for (SequencedSet<Waiter> queue : byKey.getOrDefault(key, Map.of()).values()) {
            heads.add(new Head(queue.getFirst(), queue));
        }
        while (!heads.isEmpty()) {
            Head head = heads.remove();
            Waiter waiter = head.waiter;
            if (waiter.waiting) {
                engine().enter(waiter.client, unixMs);
                if (!engine().holds(key, waiter.wish.kinds) && !waiter.wish.alsoWithoutKey) {
                    waiter.client.link().room().stopWaiting();
                } else if ((late && isHeld(waiter)) || !tryWithRoom(key, waiter)) {
                    postponed.add(key);
                }
            }
            if (!waiter.waiting && !head.queue.isEmpty()) {
                heads.add(new Head(head.queue.getFirst(), head.queue));
            }
        }
    }

    private boolean isHeld(Waiter waiter) {
        waiter.command.bindTo(args);
        return engine().isHeld(waiter.client, waiter.command.command(), args);
    }

    /// {@return false if the client has to wait until there is room for its reply}
    private boolean tryWithRoom(KeyName key, Waiter waiter) {
        ClientRoom room = waiter.client.link().room();
        if (room.isWaiting()) {
            return false;
        }
        if (retry(waiter)) {
            return true;
        }
        room.whenFree(() -> {
            ready.putIfAbsent(key, true);
            serve(services.exactTime().toEpochMilli());
        });
        return false;
    }

    /// {@return false if there was no room for the reply}
    private boolean retry(Waiter waiter) {
        waiter.command.bindTo(args);
        waiter.asksAgain = false;
        trying = waiter;
        reply.begin(waiter.client.resp3(), waiter.client.link().room());
        try {
            if (!engine().retry(waiter.client, waiter.command.command(), args, reply)) {
                reply.finish(ByteBuf::release);
                return false;
            }
            Tracker tracker = waiter.client.tracker();
            if (tracker != null && !waiter.asksAgain && !waiter.client.wantsNoReply()) {
                // As for a command that has not waited, invalidations follow the reply.
                var _ = tracker.writeWaiting(reply);
            }
        } catch (RuntimeException | Error e) {
            // The next client must not get the part that was written.
            reply.finish(ByteBuf::release);
            waiter.client.link().close(CloseReason.INTERNAL_ERROR);
            throw e;
        } finally {
            trying = null;
        }
        if (waiter.asksAgain || waiter.client.wantsNoReply()) {
            reply.finish(ByteBuf::release);
        }
        if (!waiter.asksAgain) {
            List<ByteBuf> answer = answers.share(reply.finishToKeep(true), reply.resp3());
            waiter.client
                    .link()
                    .room()
                    .answered(answer.stream().mapToLong(BufferMemory::partBytes).sum());
            waiter.end(out -> {
                try {
                    answer.forEach(out::shared);
                } finally {
                    answer.forEach(ByteBuf::release);
                }
            });
        }
        return true;
    }

    /// Called at each tick. Serves the clients whose keys have changed without a command, because they have expired, and those that have
    /// lacked room for their reply. Redirects those whose slots this node does not serve any more, and refuses those that have lost the ACL
    /// permission. Answers the repeats of requests that have ended on another connection.
    public void check(long unixMs) {
        servePostponed(unixMs);
        if (hasReady()) {
            serve(unixMs);
        }
        for (Waiter waiter : List.copyOf(all)) {
            if (!waiter.waiting) {
                // The next command of a redirected client has ended this wait.
                continue;
            }
            engine().enter(waiter.client, unixMs);
            waiter.command.bindTo(args);
            RespError refusal = engine().endOfWait(waiter.client, waiter.command.command(), args);
            if (refusal != null) {
                waiter.end(out -> out.error(refusal));
            } else {
                var _ = endedByReceipt(waiter);
            }
        }
    }

    private void remove(Waiter waiter) {
        if (!waiter.waiting) {
            return;
        }
        waiter.waiting = false;
        if (waiter.timer != null) {
            waiter.timer.cancel();
        }
        if (waiter.retryTimer != null) {
            waiter.retryTimer.cancel();
            // Only the first of a queue renews its timer, so the next one must take over.
            ready.putIfAbsent(waiter.keys.getFirst(), true);
        }
        all.remove(waiter);
        countAlsoDeleted(waiter, -1);
        for (int i = 0; i < waiter.keys.size(); i++) {
            leaveQueue(waiter, waiter.keys.get(i), waiter.wish.need(i));
        }
        waiter.client.heap().release(heapBytes(waiter.wish) + waiter.command.memoryBytes());
        waiter.command.release();
    }

    private void countAlsoDeleted(Waiter waiter, int change) {
        if (waiter.wish.alsoWithoutKey) {
            for (KeyName key : waiter.keys) {
                waitsAlsoDeleted.merge(key, change, (was, by) -> was + by == 0 ? null : was + by);
            }
        }
    }

    /// The queue may be gone already, if the command names a key twice.
    private void leaveQueue(Waiter waiter, KeyName key, Need need) {
        byKey.computeIfPresent(
                key,
                (_, queues) -> {
                    SequencedSet<Waiter> queue = queues.get(need);
                    if (queue != null && queue.remove(waiter) && queue.isEmpty()) {
                        queues.remove(need);
                    }
                    return queues.isEmpty() ? null : queues;
                });
    }
}
