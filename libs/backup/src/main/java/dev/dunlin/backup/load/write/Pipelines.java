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
import org.jspecify.annotations.Nullable;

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
        pipelines.get(target.owner(slot)).send(database, command);
    }

    @Override
    public void sendTogether(List<Write> writes) throws IOException {
        if (writes.size() == 1) {
            Output.super.sendTogether(writes);
            return;
        }
        Write first = writes.getFirst();
        send(first.database(), first.slot(), ValueCommands.words("MULTI"));
        Output.super.sendTogether(writes);
        send(writes.getLast().database(), first.slot(), ValueCommands.words("EXEC"));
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
    public void rebuildTogether(List<Write> writes) throws IOException {
        sendTogether(writes);
    }

    @Override
    public void apply(List<Write> writes) throws IOException {
        pipelines.get(target.owner(writes.getFirst().slot())).apply(writes);
    }

    @Override
    public void sendToAll(int database, List<byte[]> command) throws IOException {
        for (Pipeline pipeline : pipelines) {
            if (target.takesLibraries(pipeline.shard)) {
                pipeline.send(database, command);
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

    @Override
    public void close() {
        for (Pipeline pipeline : pipelines) {
            if (pipeline.link != null) {
                pipeline.link.close();
            }
        }
    }

    /// Each shard of a source deletes the same library, and only the first finds it. A key may expire under its temporary name.
    private static boolean isHarmless(List<byte[]> command, Link.Refusal refusal) {
        return refusal.text().equals("ERR Library not found")
                || (addsLibrary(command) && refusal.text().endsWith(" already exists"))
                || (refusal.text().equals("ERR no such key") && KeyWriter.isConditional(command));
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
        private final Queue<List<byte[]>> unanswered = new ArrayDeque<>();

        /// Those of the transaction whose replies are being read, from its MULTI on.
        private final List<List<byte[]>> queued = new ArrayList<>();

        /// The arguments of the next CHANGEFEED APPLY.
        private final List<byte[]> batch = new ArrayList<>();

        private long batchBytes;
        private @Nullable Link link;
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
                send(selected, command);
            }
        }

        void send(int database, List<byte[]> command) throws IOException {
            sendBatch();
            if (link == null
                    || (unanswered.isEmpty()
                            && System.nanoTime() - answeredNs > IDLE_NS
                            && !link.isAlive())) {
                link = target.connect(shard);
                selected = 0;
            }
            if (database != selected) {
                target.requireDatabase(database);
                add(link, ValueCommands.words("SELECT", database));
                selected = database;
            }
            add(link, command);
            if (unanswered.size() >= UNANSWERED_MAX) {
                awaitAllBut(UNANSWERED_MAX / 2);
            }
        }

        private void add(Link to, List<byte[]> command) throws IOException {
            to.send(command);
            unanswered.add(
                    command.size() <= 2 || addsLibrary(command)
                            ? command
                            : List.of(command.get(0), command.get(1)));
        }

        void awaitAllBut(int count) throws IOException {
            if (link == null || unanswered.isEmpty()) {
                return;
            }
            link.flush();
            while (unanswered.size() > count) {
                List<byte[]> command = unanswered.remove();
                Object reply = link.reply();
                if ("0".equals(reply) && KeyWriter.isConditional(command)) {
                    onKept.run();
                }
                if (reply instanceof Link.Refusal refusal && !isHarmless(command, refusal)) {

                    throw link.error(CommandText.shown(command), refusal);
                }
                String name = CommandText.name(command);
                if (name.equals("EXEC")) {
                    requireSuccess(link, reply);
                } else if (name.equals("MULTI") || !queued.isEmpty()) {
                    queued.add(command);
                }
            }
            answeredNs = System.nanoTime();
        }

        private void requireSuccess(Link from, Object replyToExec) throws BackupException {
            if (replyToExec instanceof List<?> results) {
                for (int i = 0; i < results.size(); i++) {
                    if (results.get(i) instanceof Link.Refusal refusal) {
                        throw from.error(
                                CommandText.shown(queued.get(i + 1)) + " in a transaction",
                                refusal);
                    }
                }
            }
            queued.clear();
        }
    }
}
