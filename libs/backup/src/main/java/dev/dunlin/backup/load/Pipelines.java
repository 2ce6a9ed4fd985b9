// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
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
final class Pipelines implements Output, Closeable {
    private static final int UNANSWERED_MAX = 2048;

    /// Servers close idle clients after a second at the earliest.
    private static final long IDLE_NS = 500_000_000;

    private final Target target;
    private final List<Pipeline> pipelines;

    Pipelines(Target target) {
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
    void drain() throws IOException {
        for (Pipeline pipeline : pipelines) {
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

    private final class Pipeline {
        private final Shard shard;

        /// The first two words of each command.
        private final Queue<List<byte[]>> unanswered = new ArrayDeque<>();

        private @Nullable Link link;
        private int selected;
        private long answeredNs;

        Pipeline(Shard shard) {
            this.shard = shard;
        }

        void send(int database, List<byte[]> command) throws IOException {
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
            unanswered.add(command.size() <= 2 ? command : List.of(command.get(0), command.get(1)));
        }

        void awaitAllBut(int count) throws IOException {
            if (link == null || unanswered.isEmpty()) {
                return;
            }
            link.flush();
            while (unanswered.size() > count) {
                List<byte[]> command = unanswered.remove();
                Object reply = link.reply();
                // Each shard of a source deletes the same library, and only the first finds it.
                if (reply instanceof Link.Refusal refusal
                        && !refusal.text().equals("ERR Library not found")) {
                    throw link.error(CommandText.shown(command), refusal);
                }
                if (reply instanceof List<?> results && CommandText.name(command).equals("EXEC")) {
                    for (Object result : results) {
                        if (result instanceof Link.Refusal refusal) {
                            throw link.error("a command of a transaction", refusal);
                        }
                    }
                }
            }
            answeredNs = System.nanoTime();
        }
    }
}
