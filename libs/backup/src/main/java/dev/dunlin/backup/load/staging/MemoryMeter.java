// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.staging;

import dev.dunlin.backup.load.model.DataSize;
import dev.dunlin.backup.load.model.LoadCounts;
import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.load.replay.Replay;
import dev.dunlin.backup.load.write.Output;
import dev.dunlin.backup.load.write.Pipelines;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/// Measures the memory of a snapshot's keys by writing them into a temporary node. That node is emptied whenever it has a part of them, so
/// one reading measures any amount of data.
///
/// Thread: one at a time.
public final class MemoryMeter {
    private static final long PART_BYTES_MAX = 256 << 20;

    /// The rest of the node is for what arrives before a full part is noticed, and for one large key.
    private static final int PARTS_IN_NODE = 8;

    /// The node is asked for its memory whenever it has got this share of a part, in bytes of commands.
    private static final int CHECKS_IN_PART = 16;

    private static final Duration FREEING_MAX = Duration.ofMinutes(2);
    private static final Duration POLL_PERIOD = Duration.ofMillis(5);

    /// The directives that decide how a value is stored.
    private static final Pattern ENCODING =
            Pattern.compile("(hash|list|set|zset)-max-(listpack|intset)-.*|stream-node-max-.*");

    /// The margin of a node has room for a second copy of a smaller key.
    private static final long LARGE_KEY_BYTES = 256 << 10;

    /// The memory of some keys, and that of the largest one; 0 if all are small.
    public record Size(long bytes, long largestKeyBytes) {}

    private final Target node;
    private final long partBytes;

    /// @param servers an empty standalone node that nothing else writes to
    public MemoryMeter(Servers servers) throws IOException {
        node = Staging.keepingExpired(servers);
        partBytes = Math.min(PART_BYTES_MAX, memory().limitBytes() / PARTS_IN_NODE);
    }

    /// Makes the node store values as this target does, if that shows its settings.
    void encodeLike(Target target) throws IOException {
        Object settings =
                target.servers()
                        .ask(
                                target.shards().getFirst().address(),
                                link -> link.attempt("CONFIG", "GET", "*-max-*"));
        List<?> pairs = settings instanceof List<?> shown ? shown : List.of();
        try (Link link = node.connect(node.shards().getFirst())) {
            for (int i = 0; i + 1 < pairs.size(); i += 2) {
                if (ENCODING.matcher(pairs.get(i).toString()).matches()) {
                    link.call("CONFIG", "SET", pairs.get(i), pairs.get(i + 1));
                }
            }
        }
    }

    /// {@return the memory of the keys that a load with these options takes from some slots} A log after the snapshot does not count.
    ///
    /// @param log unless it is none, keys that have expired count too, because the log may need them
    public Size measure(
            Input input, SlotSet slots, LoadOptions options, Pass.Log log, Progress.Phase phase)
            throws IOException {
        var pass = new Pass(node, options.forMeasuring(), true, log, null, new LoadCounts());
        try (var out = new Pipelines(node)) {
            var parts = new Parts(out);
            input.read(new Replay(pass, new SlotsOfInput(input, slots), parts, parts), phase);
            parts.endKey();
            parts.endPart();
            return new Size(parts.totalBytes, parts.largestKeyBytes);
        } catch (BackupException e) {
            if (!e.next().equals(Link.MORE_MEMORY)) {
                throw e;
            }
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "it is not known whether the data fits, because a key of "
                            + input.name()
                            + " is too large for the temporary node that measures it",
                    "use a machine with more memory, or raise --replay-memory of restore or import; --skip-memory-check loads the data unmeasured");
        }
    }

    /// Even after FLUSHALL SYNC, the node frees collections in slices, and they would count for the next part.
    private void empty() throws IOException {
        node.flush();
        long beganNs = System.nanoTime();
        while (node.sum(info -> info.number("lazyfree_pending_objects")) > 0) {
            if (System.nanoTime() - beganNs > FREEING_MAX.toNanos()) {
                throw new BackupException(
                        BackupException.Kind.FAILED,
                        "the temporary node has not freed its memory in time",
                        "repeat the command when CPU time is free");
            }
            Parallel.pause(POLL_PERIOD);
        }
    }

    private NodeMemory memory() throws IOException {
        return NodeMemory.of(node.servers().info(node.shards().getFirst()).fields());
    }

    /// Writes all keys into database 0, because the node may have fewer databases than the source.
    private final class Parts implements Output, Replay.Watcher {
        private final Pipelines out;
        private final long emptyBytes;

        /// What was written since the node was last asked for its memory.
        private DataSize unmeasured = new DataSize();

        private byte[] key = {};
        private DataSize keySize = new DataSize();
        private long largestKeyBytes;
        private int database;
        private long totalBytes;

        Parts(Pipelines out) throws IOException {
            this.out = out;
            emptyBytes = memory().dataBytes();
        }

        @Override
        public void writing(RdbRecord.Entry entry) throws IOException {
            endKey();
            key = entry.key();
            if (entry.db() != database
                    || (unmeasured.bytes() > partBytes / CHECKS_IN_PART
                            && usedBytes() > partBytes)) {
                endPart();
            }
            database = entry.db();
        }

        /// Asks for the memory of the last key, if it may be the largest.
        void endKey() throws IOException {
            if (keySize.memoryBytesMax() > Math.max(LARGE_KEY_BYTES, largestKeyBytes)) {
                out.send(
                        0,
                        Slot.ofKey(key),
                        new Pipelines.Request(
                                ValueCommands.words("MEMORY", "USAGE", key, "SAMPLES", 0),
                                this::takeKeySize));
            }
            keySize = new DataSize();
        }

        private boolean takeKeySize(Object reply) {
            if (reply instanceof String bytes && !bytes.isEmpty()) {
                largestKeyBytes = Math.max(largestKeyBytes, Long.parseLong(bytes));
            }
            return false;
        }

        private long usedBytes() throws IOException {
            out.drain();
            unmeasured = new DataSize();
            return memory().dataBytes() - emptyBytes;
        }

        void endPart() throws IOException {
            totalBytes += usedBytes();
            empty();
        }

        @Override
        public void sketch(int slot, long bytes) {
            unmeasured.addSketch(bytes);
            keySize.addSketch(bytes);
        }

        @Override
        public void rebuild(int ofSource, int slot, List<byte[]> command) throws IOException {
            unmeasured.addRebuilding(command);
            keySize.addRebuilding(command);
            out.rebuild(0, slot, command);
        }

        @Override
        public void send(int ofSource, int slot, List<byte[]> command) {
            // It belongs to the log.
        }

        @Override
        public void sendToAll(int ofSource, List<byte[]> command) {
            // It belongs to the log, or loads a function.
        }

        @Override
        public void clear(SlotSet slots, int ofSource) {
            // It belongs to the log.
        }
    }
}
