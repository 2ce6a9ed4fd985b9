// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the commands of one input to the owners of their slots without waiting for each reply, and
/// checks all replies.
///
/// A redirect is an error. Commands behind it may have run already, so following it could change
/// the order of a list.
///
/// Thread: that of its input.
public final class Pipelines implements Output, Closeable {
    private static final int UNANSWERED_MAX = 2048;

    /// Servers close idle clients after a second at the earliest.
    private static final long IDLE_NS = 500_000_000;

    /// A batch of CHANGEFEED APPLY ends at the first transaction that reaches one of these.
    private static final int BATCH_WORDS = 512;

    private static final int BATCH_BYTES = 64 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(Pipelines.class);

    /// A command whose reply matters to its sender.
    ///
    /// @param onReply gets the reply, or the command's result in a transaction; unless it returns true, a refusal is thrown
    public record Request(List<byte[]> command, Predicate<Object> onReply) {
        Request(List<byte[]> command) {
            this(command, _ -> false);
        }

        static Request of(Object... words) {
            return new Request(ValueCommands.words(words));
        }
    }

    private static final Request MULTI = Request.of("MULTI");
    private static final Request EXEC = Request.of("EXEC");

    private final TemporaryKeys temporaryKeys = new TemporaryKeys();
    private final Target target;
    private final Runnable onKept;
    private final List<Pipeline> pipelines;

    public Pipelines(Target target) {
        this(target, () -> {});
    }

    /// @param onKept called for each key that was not written because it exists
    public Pipelines(Target target, Runnable onKept) {
        this.onKept = onKept;
        this.target = target;
        this.pipelines = target.shards().stream().map(Pipeline::new).toList();
    }

    @Override
    public void send(int database, int slot, List<byte[]> command) throws IOException {
        send(database, slot, new Request(command));
    }

    public void send(int database, int slot, Request request) throws IOException {
        pipelineOf(slot).send(database, request);
    }

    private Pipeline pipelineOf(int slot) {
        return pipelines.get(target.owner(slot));
    }

    /// Sends commands of one slot, which take effect together.
    void sendTogether(int database, int slot, List<Request> requests) throws IOException {
        if (requests.size() == 1) {
            send(database, slot, requests.getFirst());
            return;
        }
        send(database, slot, MULTI);
        for (Request request : requests) {
            send(database, slot, request);
        }
        send(database, slot, EXEC);
    }

    @Override
    public void sendTogether(List<Write> writes) throws IOException {
        if (writes.size() == 1) {
            Output.super.sendTogether(writes);
            return;
        }
        Write first = writes.getFirst();
        send(first.database(), first.slot(), MULTI);
        Output.super.sendTogether(writes);
        send(writes.getLast().database(), first.slot(), EXEC);
    }

    @Override
    public void rebuild(int database, int slot, List<byte[]> command) throws IOException {
        if (target.keepsExpired()) {
            apply(List.of(new Write(database, slot, command)));
        } else {
            send(database, slot, command);
        }
    }

    @Override
    public KeyWriter open(KeyWriter.Key key) throws IOException {
        return key.existing() != KeyWriter.Existing.KEPT && target.hidesPieces()
                ? Output.super.open(key)
                : new WholeKeyWriter(this, target, temporaryKeys, key, onKept);
    }

    /// Says that a value grows under a temporary name. Until [#endGrowing], [#close] deletes that key, and the connection is not
    /// replaced, because a server that has restarted may have only some of the pieces.
    void beginGrowing(int database, int slot, byte[] temporary) throws IOException {
        Pipeline pipeline = pipelineOf(slot);
        pipeline.connected();
        pipeline.cleanUp = new Write(database, slot, ValueCommands.words("UNLINK", temporary));
    }

    void endGrowing(int slot) {
        pipelineOf(slot).cleanUp = null;
    }

    @Override
    public void apply(List<Write> writes) throws IOException {
        pipelineOf(writes.getFirst().slot()).apply(writes);
    }

    @Override
    public void sendToAll(int database, List<byte[]> command) throws IOException {
        for (Pipeline pipeline : pipelines) {
            if (target.takesLibraries(pipeline.shard)) {
                pipeline.send(database, new Request(command));
            }
        }
    }

    @Override
    public void clear(SlotSet slots, int database) throws IOException {
        drain();
        for (Shard shard : target.shards()) {
            if (shard.slots().intersects(target.taken(slots))) {
                target.forEachKey(
                        shard,
                        (number, key) -> {
                            int slot = Slot.ofKey(key);
                            if (slots.contains(slot)
                                    && (database == ALL_DATABASES || database == number)) {
                                send(number, slot, ValueCommands.words("UNLINK", key));
                            }
                        });
            }
        }
    }

    /// Returns when all commands have been carried out.
    public void drain() throws IOException {
        for (Pipeline pipeline : pipelines) {
            pipeline.sendBatch();
            if (pipeline.link != null) {
                pipeline.link.flush();
            }
        }
        for (Pipeline pipeline : pipelines) {
            pipeline.awaitAllBut(0);
        }
    }

    /// Same, for the owner of one slot.
    void drain(int slot) throws IOException {
        pipelineOf(slot).awaitAllBut(0);
    }

    @Override
    public void close() {
        for (Pipeline pipeline : pipelines) {
            if (pipeline.link != null) {
                pipeline.link.close();
            }
        }
        pipelines.forEach(Pipeline::deleteUnfinished);
    }

    /// Each shard of a source deletes the same library, and only the first finds it.
    private static boolean isHarmless(List<byte[]> command, Link.Refusal refusal) {
        return refusal.text().equals("ERR Library not found")
                || (addsLibrary(command) && refusal.text().endsWith(" already exists"));
    }

    /// {@return whether it is FUNCTION LOAD without REPLACE} What the target has under the same name stays.
    private static boolean addsLibrary(List<byte[]> command) {
        return command.size() == 3
                && CommandText.name(command).equals("FUNCTION")
                && CommandText.word(command, 1).equals("LOAD");
    }

    private final class Pipeline {
        private final Shard shard;

        /// The first two words of each command, or all that [#isHarmless] needs.
        private final Queue<Request> unanswered = new ArrayDeque<>();

        /// Those of the transaction whose replies are being read, from its MULTI on.
        private final List<Request> queued = new ArrayList<>();

        /// The arguments of the next CHANGEFEED APPLY.
        private final List<byte[]> batch = new ArrayList<>();

        private long batchBytes;
        private @Nullable Link link;
        private @Nullable Write cleanUp;
        private int selected;
        private long answeredNs;

        Pipeline(Shard shard) {
            this.shard = shard;
        }

        void apply(List<Write> writes) throws IOException {
            // What has passed the check of the target's limit fits only alone.
            if (Output.bytesOf(writes) >= BATCH_BYTES) {
                sendBatch();
            }
            for (Write write : writes) {
                target.requireDatabase(write.database());
                batch.addAll(ValueCommands.words(write.database(), write.command().size()));
                batch.addAll(write.command());
                write.command().forEach(word -> batchBytes += word.length);
            }
            if (batch.size() >= BATCH_WORDS || batchBytes >= BATCH_BYTES) {
                sendBatch();
            }
        }

        void sendBatch() throws IOException {
            if (!batch.isEmpty()) {
                List<byte[]> command = ValueCommands.words("CHANGEFEED", "APPLY");
                command.addAll(batch);
                batch.clear();
                batchBytes = 0;
                send(selected, new Request(command));
            }
        }

        Link connected() throws IOException {
            if (link == null
                    || (unanswered.isEmpty()
                            && cleanUp == null
                            && System.nanoTime() - answeredNs > IDLE_NS
                            && !link.isAlive())) {
                link = target.connect(shard);
                selected = 0;
            }
            return link;
        }

        void send(int database, Request request) throws IOException {
            sendBatch();
            Link to = connected();
            if (database != selected) {
                target.requireDatabase(database);
                add(to, Request.of("SELECT", database));
                selected = database;
            }
            add(to, request);
            if (unanswered.size() >= UNANSWERED_MAX) {
                awaitAllBut(UNANSWERED_MAX / 2);
            }
        }

        private void add(Link to, Request request) throws IOException {
            List<byte[]> command = request.command();
            to.send(command);
            unanswered.add(
                    command.size() <= 2 || addsLibrary(command)
                            ? request
                            : new Request(
                                    List.of(command.get(0), command.get(1)), request.onReply()));
        }

        void awaitAllBut(int count) throws IOException {
            if (link == null || unanswered.isEmpty()) {
                return;
            }
            link.flush();
            while (unanswered.size() > count) {
                Request request = unanswered.remove();
                Object reply = link.reply();
                String name = CommandText.name(request.command());
                if (queued.isEmpty() && !name.equals("MULTI")) {
                    take(link, request, reply, "");
                } else if (reply instanceof Link.Refusal refusal) {
                    throw link.error(CommandText.shown(request.command()), refusal);
                } else if (name.equals("EXEC")) {
                    takeResults(link, reply);
                } else {
                    queued.add(request);
                }
            }
            answeredNs = System.nanoTime();
        }

        private void take(Link from, Request request, Object reply, String where)
                throws BackupException {
            if (!request.onReply().test(reply)
                    && reply instanceof Link.Refusal refusal
                    && !isHarmless(request.command(), refusal)) {
                throw from.error(CommandText.shown(request.command()) + where, refusal);
            }
        }

        /// Frees the memory of a value that will not be finished, so that the next run has room. If that fails, its TTL does it.
        void deleteUnfinished() {
            Write unlink = cleanUp;
            if (unlink == null) {
                return;
            }
            cleanUp = null;
            boolean interrupted = Thread.interrupted();
            try (Link fresh = target.connect(shard)) {
                if (unlink.database() != 0) {
                    fresh.call("SELECT", unlink.database());
                }
                fresh.call(unlink.command().toArray());
            } catch (IOException e) {
                LOG.debug("temporary key is left to expire server={}", shard.address(), e);
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        private void takeResults(Link from, Object replyToExec) throws BackupException {
            if (!(replyToExec instanceof List<?> results) || results.size() != queued.size() - 1) {
                throw from.notRedis();
            }
            for (int i = 0; i < results.size(); i++) {
                take(from, queued.get(i + 1), results.get(i), " in a transaction");
            }
            queued.clear();
        }
    }
}
