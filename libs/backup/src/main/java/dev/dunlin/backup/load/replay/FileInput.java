// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.BlockInput;
import dev.dunlin.backup.run.GzipInput;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.aof.AofFormatException;
import dev.dunlin.formats.aof.AofManifest.AofFile;
import dev.dunlin.formats.aof.AofReader;
import dev.dunlin.formats.aof.AofVerifier;
import dev.dunlin.formats.aof.ByteRange;
import dev.dunlin.formats.aof.CommandBlock;
import dev.dunlin.formats.aof.FileSum;
import dev.dunlin.formats.aof.ManifestException;
import dev.dunlin.formats.aof.ManifestText;
import dev.dunlin.formats.rdb.FileCompression;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.replication.RedisJsonMark;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An RDB file, also with gzip, or an append-only file in one or several parts. The files are never changed.
///
/// They are opened once and read up to the length that they had then, so a server that is still
/// running cannot change what was checked.
public final class FileInput implements Input {
    private static final int MANIFEST_BYTES_MAX = 1 << 20;

    private record Part(Path path, FileChannel file, long bytes, ByteRange redisBytes) {}

    private final Path path;
    private final Progress progress;
    private final List<Part> parts = new ArrayList<>();
    private boolean warned;
    private boolean warnedOfJson;

    /// Whether any part has the checksums that a Dunlin node adds.
    private boolean ofDunlin;

    private boolean foreignManifest;

    /// @param path a file, the manifest of an append-only file, or its folder
    /// @param open closes the files
    public FileInput(Path path, Resources open, Progress progress) throws IOException {
        this.path = path;
        this.progress = progress;
        Path named = Files.isDirectory(path) ? manifestIn(path) : path;
        for (AofFile listed : filesOf(named)) {
            Path part = named.resolveSibling(listed.name());
            if (!Files.isRegularFile(part)) {
                throw new BackupException(
                        BackupException.Kind.NOT_FOUND,
                        "there is no file " + part,
                        "name an RDB file or an append-only file, or a running server with --from HOST:PORT");
            }
            FileChannel file = open.add(FileChannel.open(part));
            var found = new Part(part, file, file.size(), listed.redisBytes());
            boolean mayHaveSums =
                    listed.sum() != null
                            || !(part.toString().endsWith(".rdb") || compression(found) != null);
            parts.add(mayHaveSums ? verified(found, listed.sum()) : found);
        }
        if (bytes() == 0) {
            throw damaged(path, "it is empty");
        }
    }

    private Part verified(Part part, @Nullable FileSum expected) throws IOException {
        try {
            var verifier = new AofVerifier(part.file(), part.bytes(), expected);
            while (verifier.next()) {}
            ofDunlin |= expected != null || verifier.hasMatched();
            return new Part(
                    part.path(),
                    part.file(),
                    part.bytes(),
                    part.redisBytes().span(verifier.appendedByRedis()));
        } catch (AofFormatException e) {
            throw damaged(
                    part.path(),
                    e.reason()
                            + "; if you have edited it on purpose, confirm that with dunlin-node check-aof --accept-edit");
        }
    }

    private static boolean isManifest(Path file) {
        return file.toString().endsWith(".manifest");
    }

    private static Path manifestIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            List<Path> found = files.filter(FileInput::isManifest).limit(2).toList();
            if (found.size() != 1) {
                throw new BackupException(
                        BackupException.Kind.NOT_FOUND,
                        folder + " does not have exactly one manifest of an append-only file",
                        Advice.of(
                                "name the dump.rdb, appendonlydir or manifest itself; for a backup, use ",
                                clusterctl("restore PLACE")));
            }
            return found.getFirst();
        }
    }

    private List<AofFile> filesOf(Path named) throws IOException {
        return isManifest(named)
                ? listedIn(named)
                : List.of(new AofFile(String.valueOf(named.getFileName()), 1));
    }

    private List<AofFile> listedIn(Path manifest) throws IOException {
        if (Files.size(manifest) > MANIFEST_BYTES_MAX) {
            throw damaged(manifest, "it is too long for a manifest");
        }
        try {
            byte[] text = Files.readAllBytes(manifest);
            foreignManifest = ManifestText.isForeign(text);
            return ManifestText.parse(text).toLoad();
        } catch (ManifestException e) {
            throw damaged(manifest, e.brief());
        }
    }

    @Override
    public String name() {
        return path.toString();
    }

    @Override
    public long bytes() {
        return parts.stream().mapToLong(Part::bytes).sum();
    }

    @Override
    public SlotSet slots() {
        return SlotSet.ALL;
    }

    @Override
    public void read(Replay replay, Progress.Phase phase) throws IOException {
        for (Part part : parts) {
            try {
                if (compression(part) == FileCompression.GZIP) {
                    unpack(part, replay, phase);
                    continue;
                }
                long offset = 0;
                if (RdbReader.isRdb(from(part, 0).readNBytes(RdbReader.MAGIC_BYTES))) {
                    offset =
                            replay.snapshot(
                                    BlockInput.tapped(
                                            from(part, 0), (_, _, count) -> phase.addBytes(count)),
                                    part.bytes(),
                                    true);
                }
                // A server ignores what follows the end of a dump, such as the mark of the transfer
                // that brought it.
                if (offset == 0 || !part.path().toString().endsWith(".rdb")) {
                    commands(part, offset, replay.log(), phase);
                }
            } catch (RdbFormatException e) {
                String nextStep = e.nextStep();
                throw nextStep == null
                        ? damaged(part.path(), String.valueOf(e.getMessage()))
                        : new BackupException(
                                BackupException.Kind.PRECONDITION,
                                "cannot import " + part.path() + ": " + e.reason(),
                                nextStep);
            } catch (AofFormatException e) {
                throw damaged(part.path(), String.valueOf(e.getMessage()));
            }
        }
    }

    private static @Nullable FileCompression compression(Part part) throws IOException {
        return FileCompression.of(from(part, 0).readNBytes(RdbReader.MAGIC_BYTES));
    }

    private static void unpack(Part part, Replay replay, Progress.Phase phase) throws IOException {
        InputStream packed =
                BlockInput.tapped(from(part, 0), (_, _, count) -> phase.addBytes(count));
        try (var gzip = new GzipInput(packed, why -> damaged(part.path(), why))) {
            var dump = new PushbackInputStream(gzip, RdbReader.MAGIC_BYTES);
            byte[] first = dump.readNBytes(RdbReader.MAGIC_BYTES);
            dump.unread(first);
            long dumpBytes = 0;
            if (RdbReader.isRdb(first)) {
                dumpBytes = replay.snapshot(dump, part.bytes() * GzipInput.RATIO_MAX, true);
                // The checksum of gzip comes last.
                dump.transferTo(OutputStream.nullOutputStream());
            }
            if (dumpBytes == 0
                    || (gzip.bytes() > dumpBytes && !part.path().toString().endsWith(".rdb.gz"))) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "cannot import "
                                + part.path()
                                + ": it is compressed with gzip, and is not a single RDB file",
                        "unpack it with gunzip or tar, and import the result");
            }
        }
    }

    private static InputStream from(Part part, long offset) {
        return BlockInput.of(part.file(), offset, part.bytes());
    }

    private void commands(Part part, long offset, LogReplay log, Progress.Phase phase)
            throws IOException {
        log.select(0);
        long end =
                part.equals(parts.getLast())
                        ? AofReader.withoutZeros(part.file(), offset, part.bytes())
                        : part.bytes();
        if (end == 0 && part.bytes() > 0 && parts.size() == 1) {
            throw damaged(part.path(), "it contains only zeros");
        }
        var reader =
                new AofReader(
                        Channels.newChannel(
                                BlockInput.tapped(
                                        BlockInput.of(part.file(), offset, end),
                                        (_, _, count) -> phase.addBytes(count))),
                        offset,
                        end,
                        (_, _) -> true);
        try {
            for (CommandBlock block = reader.next(); block != null; block = reader.next()) {
                try {
                    ByteRange ofRedis =
                            ofDunlin && !foreignManifest
                                    ? part.redisBytes()
                                    : new ByteRange(0, part.bytes());
                    if (block.markRedisJson(ofRedis) && !warnedOfJson) {
                        warnedOfJson = true;
                        log.lose(OmissionKind.JSON_RESULTS);
                        progress.note("warning: " + path + " " + RedisJsonMark.WARNING);
                    }
                    while (block.nextCommand()) {
                        if (block.beginsTransaction()) {
                            log.beginTransaction();
                        }
                        log.accept(
                                IntStream.range(0, block.argumentCount())
                                        .mapToObj(block::copy)
                                        .toList());
                        if (block.endsTransaction()) {
                            log.endTransaction();
                        }
                    }
                } finally {
                    block.release();
                }
            }
        } finally {
            reader.drop();
        }
        if ((reader.isCutOff() || end < part.bytes()) && !warned) {
            if (!part.equals(parts.getLast()) || (parts.size() == 1 && reader.validBytes() == 0)) {
                throw damaged(part.path(), "it ends within a command");
            }
            warned = true;
            log.lose(OmissionKind.LAST_COMMAND);
            progress.note(
                    "warning: "
                            + part.path()
                            + (reader.isCutOff()
                                    ? " ends within a command or transaction"
                                    : " ends in zeros, as after a power loss")
                            + "; its last "
                            + (part.bytes() - reader.validBytes())
                            + " bytes are left out, as a server would do");
        }
    }

    private static BackupException damaged(Path file, String why) {
        return new BackupException(
                BackupException.Kind.DAMAGED,
                "cannot import " + file + ": " + why,
                "use another copy; dunlin-node check-rdb and check-aof show details");
    }
}
