// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.formats.aof.AofChecksum;
import dev.dunlin.formats.aof.AofFormatException;
import dev.dunlin.formats.aof.AofManifest.AofFile;
import dev.dunlin.formats.aof.AofReader;
import dev.dunlin.formats.aof.ByteRange;
import dev.dunlin.formats.aof.CommandBlock;
import dev.dunlin.formats.rdb.LoadBatch;
import dev.dunlin.formats.rdb.LoadBatches;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.persistence.aof.AofFiles;
import dev.dunlin.node.persistence.aof.DamagedFileException;
import dev.dunlin.node.persistence.aof.HistoryTrack;
import dev.dunlin.node.persistence.aof.LoadChecksums;
import dev.dunlin.node.persistence.aof.NewBase;
import dev.dunlin.node.persistence.aof.TimeTrack;
import dev.dunlin.node.persistence.snapshot.KeyspaceLoader;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.log.StoredTime;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads an append-only file: a background thread reads and checks it, and the node's loop runs its commands, one block per turn.
///
/// All checksums are verified before anything is loaded. If the last file ends in the middle of a command, that end is cut off (`aof-load-truncated`).
/// After any other error the files stay as they are. Unlike Redis, it accepts empty files after the incomplete one, because a crash
/// between two files may leave them.
///
/// Thread: started on the node's loop, which is also told when it ends. At most [#BLOCKS_IN_FLIGHT] blocks are on their way
/// between the two threads.
final class AofLoad {
    private static final Logger LOG = LoggerFactory.getLogger(AofLoad.class);
    private static final int BLOCKS_IN_FLIGHT = 6;
    private static final int BATCH_BYTES_MAX = 256 * 1024;
    private static final int BATCH_STEPS_MAX = 1024;

    /// How it ended.
    sealed interface Result {
        /// @param baseBytes size of the base
        /// @param cut the position in the replication history that the files contain, if any
        /// @param checksum that of the last increment
        /// @param logEnd the last bytes of the replication stream before the cut, if the change feed is on
        /// @param unwritten whether the files have never had a write
        @SuppressWarnings("ArrayRecordComponent") // Results are not compared.
        record Loaded(
                AofFiles files,
                long baseBytes,
                Optional<SnapshotCut> cut,
                StoredTime time,
                AofChecksum checksum,
                byte[] logEnd,
                boolean unwritten)
                implements Result {}

        /// The keyspace may contain part of the data, and must not be used.
        ///
        /// @param damaged whether the files are not as they were written; otherwise this node cannot read them
        record Failed(String reason, boolean damaged) implements Result {}
    }

    /// @param cutsOff `aof-load-truncated`
    /// @param clustered whether the node may be a member of an in-sync set
    record Options(RdbLimits limits, boolean cutsOff, boolean clustered) {}

    /// Why the files cannot be loaded.
    private static final class LoadException extends Exception {
        private static final long serialVersionUID = 1L;

        LoadException(String reason) {
            super(reason);
        }
    }

    private final NodeLoop loop;
    private final AofFiles files;
    private final @Nullable Path dump;
    private final CommandReplay commands;
    private final Supplier<KeyspaceLoader> loaders;
    private final LoadProgress progress;
    private final Options options;
    private final Consumer<Result> onDone;
    private final Semaphore inFlight = new Semaphore(BLOCKS_IN_FLIGHT);

    /// Why loading cannot continue, or null. Written by the loop, read by the background thread.
    private volatile @Nullable String problem;

    private volatile boolean ended;

    /// Size of all files before the one that is being read. Used by the background thread only.
    private long bytesBefore;

    /// Where the files stand in the replication history, and the database that is selected there. Used by the background thread only.
    private final HistoryTrack track = new HistoryTrack();

    private final TimeTrack times = new TimeTrack();
    private int streamDb;

    /// Used by the background thread only.
    private final LoadChecksums checksums;

    private AofLoad(
            NodeLoop loop,
            AofFiles files,
            @Nullable Path dump,
            CommandReplay commands,
            Supplier<KeyspaceLoader> loaders,
            LoadProgress progress,
            Options options,
            Consumer<Result> onDone) {
        this.loop = loop;
        this.files = files;
        this.checksums = new LoadChecksums(files);
        this.dump = dump;
        this.commands = commands;
        this.loaders = loaders;
        this.progress = progress;
        this.options = options;
        this.onDone = onDone;
    }

    /// Starts loading into an empty keyspace. The node counts as loading until the owner calls [LoadProgress#end].
    ///
    /// @param dump the dump file, with which the append-only file begins if it has never had a write; null when there is no dump
    /// @param loaders creates the loader for a base that is an RDB file; called on the loop
    /// @param onDone called once, on the loop
    static void start(
            NodeLoop loop,
            AofFiles files,
            @Nullable Path dump,
            CommandReplay commands,
            Supplier<KeyspaceLoader> loaders,
            LoadProgress progress,
            Options options,
            Executor background,
            Consumer<Result> onDone) {
        var load = new AofLoad(loop, files, dump, commands, loaders, progress, options, onDone);
        progress.begin(0, loop.unixMs());
        background.execute(load::run);
    }

    private void run() {
        Result result;
        try {
            result = read();
        } catch (LoadException | IOException e) {
            result =
                    new Result.Failed(
                            String.valueOf(e.getMessage()), e instanceof DamagedFileException);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            result = new Result.Failed("interrupted", false);
        }
        Result end = result;
        submit(() -> onDone.accept(end));
    }

    private Result read() throws IOException, LoadException, InterruptedException {
        files.find();
        progressBegins(files.totalBytes());
        List<AofFile> all = files.manifest().toLoad();
        checksums.verifyAll();
        for (AofFile file : all) {
            requireSynced(file, files.size(file));
        }
        boolean unwritten = UnwrittenAof.matches(files);
        if (dump != null && unwritten && (all.isEmpty() || !DataSetCheck.isEmpty(dump))) {
            return begin(dump);
        }
        if (dump != null && !unwritten) {
            LOG.warn("appendonly is on: the dump file is not loaded file={}", dump);
        }
        if (checksums.haveForeignWrites()) {
            submit(commands::ofOtherServer);
        }
        int last = lastWithBytes(all);
        for (int i = 0; i < all.size(); i++) {
            read(all.get(i), i >= last);
        }
        awaitApplied();
        LOG.info("append-only file loaded files={} bytes={}", all.size(), bytesBefore);
        int db = commands.databaseOr(streamDb);
        long failures = commands.failures();
        submit(() -> progress.files().failedWrites(failures));
        // Redis continues a file without any mark.
        StoredTime time = checksums.haveForeignWrites() ? StoredTime.UNKNOWN : times.time();
        if (failures > 0) {
            files.noteFailedWrites();
            return new Result.Loaded(
                    files,
                    files.baseBytes(),
                    Optional.of(new SnapshotCut(ReplicationId.DIVERGED, 0, db)),
                    time,
                    checksums.adopt(),
                    new byte[0],
                    false);
        }
        Optional<SnapshotCut> cut = track.cut(db);
        byte[] logEnd =
                cut.isPresent() && commands.isFollowed()
                        ? track.logEnd().read(files.path(all.getLast()), cut.get().offset())
                        : new byte[0];
        return new Result.Loaded(
                files, files.baseBytes(), cut, time, checksums.adopt(), logEnd, unwritten);
    }

    private void requireSynced(AofFile file, long validBytes) throws IOException {
        if (options.clustered()) {
            files.requireSynced(file, validBytes);
        }
    }

    private void progressBegins(long totalBytes) {
        long startMs = System.currentTimeMillis();
        submit(() -> progress.begin(totalBytes, startMs));
    }

    private void awaitApplied() throws LoadException, InterruptedException {
        // When all permits are back, all blocks have been applied.
        inFlight.acquire(BLOCKS_IN_FLIGHT);
        inFlight.release(BLOCKS_IN_FLIGHT);
        check();
    }

    /// Loads the dump file, because the append-only file has never had a write, and makes it the first base.
    private Result begin(Path from) throws IOException, LoadException, InterruptedException {
        try (FileChannel channel = FileChannel.open(from, StandardOpenOption.READ)) {
            progressBegins(channel.size());
            readRdb(channel, channel.size());
        } catch (IOException | LoadException e) {
            return new Result.Failed(
                    "cannot load " + from + ", which is left as it is: " + e.getMessage(),
                    DumpVerifier.isDamaged(from));
        }
        files.beginWith(from, NewBase.sumOf(from));
        return new Result.Loaded(
                files,
                files.baseBytes(),
                track.cut(streamDb),
                times.time(),
                new AofChecksum(),
                new byte[0],
                UnwrittenAof.matches(files));
    }

    private int lastWithBytes(List<AofFile> all) throws IOException {
        int last = all.size() - 1;
        while (last > 0 && files.size(all.get(last)) == 0) {
            last--;
        }
        return last;
    }

    private void read(AofFile file, boolean last)
            throws IOException, LoadException, InterruptedException {
        Path path = files.path(file);
        submit(commands::beginFile);
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            long all = channel.size();
            long offset = startsWithMagic(channel) ? readBase(file, channel, all) : 0;
            long bytes =
                    last && options.cutsOff() ? AofReader.withoutZeros(channel, offset, all) : all;
            if (bytes < all) {
                requireSynced(file, bytes);
                LOG.warn("AOF {} ends in zero bytes, truncating them bytes={}", path, all - bytes);
                files.truncate(file, bytes);
            }
            readCommands(file, channel, offset, bytes, last);
        }
        bytesBefore += files.size(file);
    }

    private static boolean startsWithMagic(FileChannel channel) throws IOException {
        byte[] first = new byte[RdbReader.MAGIC_BYTES];
        int count = channel.read(ByteBuffer.wrap(first), 0);
        return count == first.length && RdbReader.isRdb(first);
    }

    private long readBase(AofFile file, FileChannel channel, long bytes)
            throws IOException, LoadException, InterruptedException {
        try {
            return readRdb(channel, bytes);
        } catch (IOException e) {
            String reason =
                    "Error reading the RDB preamble of the AOF file "
                            + file.name()
                            + ", AOF loading aborted: "
                            + e.getMessage();
            if (e instanceof RdbFormatException wrong && wrong.nextStep() == null) {
                throw new DamagedFileException(reason);
            }
            throw new LoadException(reason);
        }
    }

    /// {@return the offset in the file at which the RDB part ends}
    private long readRdb(FileChannel channel, long bytes)
            throws IOException, LoadException, InterruptedException {
        channel.position(0);
        InputStream input = Channels.newInputStream(channel);
        try (var reader = new RdbReader(RdbSource.of(input, bytes), options.limits())) {
            return readRdb(reader);
        }
    }

    private long readRdb(RdbReader reader) throws IOException, LoadException, InterruptedException {
        var batches = new LoadBatches(reader, BATCH_BYTES_MAX, BATCH_STEPS_MAX);
        KeyspaceLoader[] loader = new KeyspaceLoader[1];
        submit(() -> loader[0] = loaders.get());
        boolean last = false;
        while (!last) {
            LoadBatch batch = batches.next();
            last = batch.last();
            pass(
                    () -> {
                        String before = problem;
                        String wrong = before != null ? before : loader[0].apply(batch);
                        batch.release();
                        progress.usedMemoryThen(loader[0].usedMemoryThen());
                        return wrong;
                    },
                    bytesBefore + batch.fileOffset());
            if (batch.isOversized()) {
                awaitApplied();
            }
        }
        awaitApplied();
        if (loader[0].isOfValkey() && checksums.areForeign()) {
            submit(commands::ofValkey);
        }
        times.base(loader[0].time());
        loader[0]
                .cut()
                .ifPresent(cut -> {
                    track.base(cut);
                    streamDb = cut.streamDb();
                });
        return reader.offset();
    }

    private void readCommands(
            AofFile file, FileChannel channel, long offset, long bytes, boolean last)
            throws IOException, LoadException, InterruptedException {
        track.beginFile(offset);
        times.beginFile(bytes - offset);
        var reader =
                AofReader.splittingTransactions(
                        channel,
                        offset,
                        bytes,
                        (at, text) -> {
                            track.annotation(at, text);
                            times.annotation(text);
                            return true;
                        });
        ByteRange redisBytes = checksums.redisBytes(file);
        boolean marked = false;
        try {
            for (CommandBlock block = reader.next(); block != null; block = reader.next()) {
                CommandBlock full = block;
                marked |= block.markRedisJson(redisBytes);
                boolean oversized = block.isOversized();
                pass(() -> run(full, file), bytesBefore + block.endOffset());
                if (oversized) {
                    awaitApplied();
                }
            }
        } catch (AofFormatException e) {
            throw new DamagedFileException(
                    "Bad file format reading the append only file "
                            + file.name()
                            + " at byte "
                            + e.offset()
                            + " ("
                            + e.reason()
                            + "): make a backup of your AOF file, then use dunlin-node check-aof"
                            + " --fix <filename.manifest>");
        } finally {
            reader.drop();
        }
        files.noteRedisBytes(file, marked ? redisBytes.below(reader.validBytes()) : ByteRange.NONE);
        track.endFile(reader.validBytes());
        if (track.isShifted()) {
            files.noteEdit();
            LOG.warn(
                    "the append-only file was edited, so it is set aside, and loaded without its replication offset file={}",
                    file.name());
        }
        if (reader.isCutOff()) {
            cutOff(file, reader, bytes, last);
        }
    }

    private @Nullable String run(CommandBlock block, AofFile file) {
        String before = problem;
        try {
            if (before != null) {
                return before;
            }
            return commands.run(block, loop.unixMs(), file.name());
        } finally {
            block.release();
        }
    }

    private void cutOff(AofFile file, AofReader reader, long bytes, boolean last)
            throws IOException, LoadException {
        if (reader.endsInTransaction()) {
            LOG.warn("Revert incomplete MULTI/EXEC transaction from AOF file {}", file.name());
        }
        requireSynced(file, reader.validBytes());
        if (!last) {
            throw new DamagedFileException(
                    "the append only file "
                            + file.name()
                            + " is cut off at byte "
                            + reader.validBytes()
                            + ", and is not the last file");
        }
        if (!options.cutsOff()) {
            throw new LoadException(
                    "Unexpected end of file reading the append only file "
                            + file.name()
                            + " at byte "
                            + reader.validBytes()
                            + ". You can: 1) Make a backup of your AOF file, then use dunlin-node"
                            + " check-aof --fix <filename.manifest>. 2) Alternatively you can set"
                            + " the 'aof-load-truncated' configuration option to yes and restart"
                            + " the server.");
        }
        LOG.warn("!!! Warning: short read while loading the AOF file {}!!!", file.name());
        LOG.warn(
                "!!! Truncating the AOF {} from {} bytes at offset {} !!!",
                file.name(),
                bytes,
                reader.validBytes());
        files.truncate(file, reader.validBytes());
        LOG.warn("AOF {} loaded anyway because aof-load-truncated is enabled", file.name());
    }

    private interface Step {
        /// {@return why loading cannot continue, or null}
        @Nullable String run();
    }

    /// Passes a step to the loop. Waits before that while too many steps are on their way.
    private void pass(Step step, long bytesThen) throws LoadException, InterruptedException {
        check();
        inFlight.acquire();
        submit(() -> {
            loop.turn();
            loop.excuseLoading();
            problem = step.run();
            progress.reached(bytesThen);
            inFlight.release();
        });
    }

    private void check() throws LoadException {
        String wrong = problem;
        if (wrong != null) {
            throw new LoadException(wrong);
        }
        if (ended) {
            throw new LoadException("the node is stopping");
        }
    }

    private void submit(Runnable task) {
        if (!loop.offerNextTurn(task)) {
            ended = true;
        }
    }
}
