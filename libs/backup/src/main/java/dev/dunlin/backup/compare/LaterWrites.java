// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.load.model.KeyCount;
import dev.dunlin.backup.load.model.LaterWrite;
import dev.dunlin.backup.load.model.LoadLosses;
import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.ScratchFile;
import dev.dunlin.base.cluster.SlotSet;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds the keys whose undo would lose a later write, by reading each from the target and from the temporary node (ADR 58).
///
/// Thread: one at a time.
public final class LaterWrites implements Closeable {
    private static final int KEYS_AT_ONCE = 512;
    private static final int BYTES_AT_ONCE = 1 << 20;
    private static final CompareOptions UNTHROTTLED =
            new CompareOptions(
                    null, null, 0, Duration.ZERO, 1, Long.MAX_VALUE, Long.MAX_VALUE, 500_000_000);

    /// The databases of one key.
    ///
    /// @param saved that of the temporary node with its value from before the mistake
    /// @param replayed that of the temporary node with what the mistake has left
    public record Databases(int saved, int replayed, int ofTarget) {}

    private record Waiting(String key, LaterWrite logged) {}

    /// A part of [#unchanged], with keys of one database.
    private record Batch(int database, long from, long to) {}

    private final Target target;
    private final Target node;
    private final LoadLosses losses;
    private final Readers ofTarget;
    private final Readers ofNode;
    private final KeyCount.Counter found = new KeyCount.Counter();
    private final Map<Databases, List<Waiting>> waiting = new HashMap<>();
    private int waitingKeys;
    private long waitingBytes;

    /// The name and the digest of each key that had no later write.
    private final ScratchFile unchanged;

    private final List<Batch> batches = new ArrayList<>();

    /// @param losses gets the names of the keys that are found
    public LaterWrites(
            Target target, Target node, LoadLosses losses, Path scratch, Progress progress)
            throws IOException {
        this.target = target;
        this.node = node;
        this.losses = losses;
        var rate = new ReadRate(UNTHROTTLED, progress);
        ofTarget =
                new Readers(
                        target.servers(), false, rate, UNTHROTTLED.wholeBytesMax(), progress::note);
        ofNode = new Readers(node.servers(), false, rate, UNTHROTTLED.wholeBytesMax(), _ -> {});
        unchanged = new ScratchFile(scratch);
    }

    /// Takes a key that the undo changes. The temporary node must keep it until [#finish].
    public void add(Databases databases, byte[] key, LaterWrite logged) throws IOException {
        waiting.computeIfAbsent(databases, _ -> new ArrayList<>())
                .add(new Waiting(new String(key, ISO_8859_1), logged));
        waitingBytes += key.length;
        if (++waitingKeys >= KEYS_AT_ONCE || waitingBytes >= BYTES_AT_ONCE) {
            compareWaiting();
        }
    }

    /// Call it before the temporary node changes.
    public void finish() throws IOException {
        compareWaiting();
        ofNode.close();
    }

    private void compareWaiting() throws IOException {
        for (var batch : waiting.entrySet()) {
            compare(batch.getKey(), batch.getValue());
        }
        waiting.clear();
        waitingKeys = 0;
        waitingBytes = 0;
    }

    private void compare(Databases databases, List<Waiting> batch) throws IOException {
        List<String> keys = batch.stream().map(Waiting::key).toList();
        long horizonMs = System.currentTimeMillis();
        List<Reading> before = read(ofNode, node, databases.saved, keys, horizonMs);
        List<Reading> undone = read(ofNode, node, databases.replayed, keys, horizonMs);
        List<Reading> now = read(ofTarget, target, databases.ofTarget, keys, horizonMs);
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        for (int i = 0; i < keys.size(); i++) {
            if (LaterWriteRules.losesWrite(
                    before.get(i), undone.get(i), now.get(i), batch.get(i).logged, horizonMs)) {
                report(databases.ofTarget, keys.get(i));
            } else {
                out.writeInt(keys.get(i).length());
                out.writeBytes(keys.get(i));
                out.writeInt(LaterWriteRules.digest(now.get(i)));
            }
        }
        long from = batches.isEmpty() ? 0 : batches.getLast().to;
        unchanged.write(from, bytes.toByteArray(), 0, bytes.size());
        batches.add(new Batch(databases.ofTarget, from, from + bytes.size()));
    }

    /// Reads the target again, to find the keys that clients have written since, for example while the user was asked.
    public void findNewer() throws IOException {
        for (Batch batch : batches) {
            var in =
                    new DataInputStream(
                            new ByteArrayInputStream(
                                    unchanged.read(batch.from, batch.to).readAllBytes()));
            List<String> keys = new ArrayList<>();
            List<Integer> digests = new ArrayList<>();
            while (in.available() > 0) {
                keys.add(new String(in.readNBytes(in.readInt()), ISO_8859_1));
                digests.add(in.readInt());
            }
            List<Reading> now =
                    read(ofTarget, target, batch.database, keys, System.currentTimeMillis());
            for (int i = 0; i < keys.size(); i++) {
                if (LaterWriteRules.digest(now.get(i)) != digests.get(i)) {
                    report(batch.database, keys.get(i));
                }
            }
        }
    }

    private static List<Reading> read(
            Readers readers, Target side, int database, List<String> keys, long horizonMs)
            throws IOException {
        return readers.connect(side.shards(), side.taken(SlotSet.ALL))
                .ask(keys, (reader, share) -> reader.read(database, share, horizonMs));
    }

    private void report(int database, String key) {
        byte[] name = key.getBytes(ISO_8859_1);
        found.add(database, name);
        losses.add(OmissionKind.LATER_WRITES, KeyCount.nameOf(database, name));
    }

    /// {@return the keys that were found so far}
    public KeyCount found() {
        return found.total();
    }

    @Override
    public void close() throws IOException {
        ofTarget.close();
        ofNode.close();
        unchanged.close();
    }
}
