// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import dev.dunlin.backup.run.BlockInput;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.run.ScratchFile;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.server.Snapshot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.PayloadFile;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbReader;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// The data of one primary that forbids replication. It is kept on disk as an RDB file, so that it can be checked first.
///
/// Thread: one at a time.
final class ScanInput implements Input {
    private static final int SHARDS_AT_ONCE = 8;

    private final Shard shard;
    private final ServerInfo before;
    private final ScratchFile file;
    private long bytes = RdbReader.MAGIC_BYTES;

    private ScanInput(Shard shard, ServerInfo before, ScratchFile file) {
        this.shard = shard;
        this.before = before;
        this.file = file;
    }

    /// {@return an input for each shard, once all keys are on disk}
    static List<ScanInput> download(Servers source, Path scratch, Resources open, Progress progress)
            throws IOException {
        List<Shard> shards = source.withRetries(progress, source::shards);
        List<ScanInput> inputs = new ArrayList<>();
        for (Shard shard : shards) {
            ServerInfo info = source.info(shard);
            ScanRules.requireScannable(shard.address().toString(), info);
            inputs.add(new ScanInput(shard, info, open.add(new ScratchFile(scratch))));
        }
        progress.begin("scanning", inputs.stream().mapToLong(input -> input.before.keys()).sum());
        Parallel.map(inputs, SHARDS_AT_ONCE, input -> input.download(source, progress));
        // The keys of a slot that has moved may have been missed on both sides.
        source.requireUnchanged(shards);
        return inputs;
    }

    private ScanInput download(Servers source, Progress progress) throws IOException {
        var rdb = new PayloadFile(new BufferedOutputStream(new Appender()));
        var databases = new TreeSet<>(before.databases().keySet());
        databases.add(0);
        try (Link link = source.connect(shard.address())) {
            Object functions = link.attempt("FUNCTION", "DUMP");
            if (!(functions instanceof Link.Refusal)) {
                rdb.functions(KeyScan.bytes(functions));
            } else if (ScanRules.hasFunctions(before)) {
                progress.note(
                        "warning: "
                                + name()
                                + " refuses FUNCTION DUMP, so its functions are left out;"
                                + " load them with clusterctl function set FILE");
            }
            var scan = new KeyScan(link, rdb, progress.phase());
            for (int database : databases) {
                scan.copy(database);
            }
        }
        rdb.end();
        file.write(0, rdb.header(), 0, RdbReader.MAGIC_BYTES);
        return this;
    }

    /// {@return why the copy may differ from the server}
    Optional<String> doubt(Servers source) throws IOException {
        return ScanRules.doubt(before, source.info(shard)).map(why -> name() + " " + why);
    }

    @Override
    public String name() {
        return shard.address().toString();
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public SlotSet slots() {
        return shard.slots();
    }

    @Override
    public boolean repeatsKeys() {
        return true;
    }

    @Override
    public void read(Replay replay, Progress.Phase phase) throws IOException {
        try {
            replay.snapshot(
                    BlockInput.tapped(file.read(0, bytes), (_, _, count) -> phase.addBytes(count)),
                    bytes,
                    false);
        } catch (RdbFormatException e) {
            throw Snapshot.unreadable(shard, e);
        }
    }

    private final class Appender extends OutputStream {
        @Override
        public void write(byte[] piece, int index, int count) throws IOException {
            file.write(bytes, piece, index, count);
            bytes += count;
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }
    }
}
