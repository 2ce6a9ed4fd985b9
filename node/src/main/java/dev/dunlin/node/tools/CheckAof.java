// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.tools;

import dev.dunlin.formats.aof.AofFormatException;
import dev.dunlin.formats.aof.AofManifest;
import dev.dunlin.formats.aof.AofManifest.AofFile;
import dev.dunlin.formats.aof.AofReader;
import dev.dunlin.formats.aof.AofVerifier;
import dev.dunlin.formats.aof.FileSum;
import dev.dunlin.formats.aof.ManifestException;
import dev.dunlin.formats.aof.ManifestText;
import dev.dunlin.formats.codec.IntegerText;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.node.persistence.aof.AofDirectory;
import dev.dunlin.node.persistence.aof.AofEdits;
import dev.dunlin.node.persistence.aof.IncarnationFile;
import dev.dunlin.node.persistence.aof.SystemDisk;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `dunlin-node check-aof`: checks whether an append-only file can be loaded, and can repair it. Its
/// output is that of redis-check-aof.
///
/// It takes a manifest with all its files, or a single file of commands, which may begin with an RDB part. It only ever shortens
/// the last file: with `--fix` and `--accept-edit` after asking, with `--truncate-to-timestamp` at once.
///
/// Thread: one, which waits for disk and terminal.
public final class CheckAof {
    static final String USAGE =
            """
            Usage: dunlin-node check-aof [--fix|--accept-edit|--truncate-to-timestamp $timestamp] <file.manifest|file.aof>

            Checks an append-only file: a manifest with all files it names, or a single file.
            It also verifies the checksums that Dunlin writes.

              --fix                         truncates the last file at the first error, after confirmation
              --accept-edit                 confirms your edit of the files: they get new checksums, even where
                                            they are damaged; an incomplete end is handled as with --fix
              --truncate-to-timestamp TIME  removes what was written after this Unix time in seconds;
                                            needs a file that was written with aof-timestamp-enabled

            Exit status: 0 when the file can be loaded, otherwise 1. Make a copy before you truncate.
            """;

    private static final String IF_EDITED =
            " If you have edited it on purpose, confirm that with the --accept-edit option.";

    /// Ends the tool; its message is printed.
    private static final class GivenUp extends Exception {
        private static final long serialVersionUID = 1L;

        GivenUp(String message) {
            super(message);
        }
    }

    /// The result of checking one file.
    private enum Verdict {
        OK,
        EMPTY,
        TRUNCATED,
        CUT_TO_TIMESTAMP
    }

    private final PrintStream out;
    private final BufferedReader answers;
    private final boolean fix;
    private final boolean acceptsEdit;
    private final long untilSeconds;

    /// One more than the number of command lines in all files so far.
    private long line = 1;

    private CheckAof(
            PrintStream out,
            BufferedReader answers,
            boolean fix,
            boolean acceptsEdit,
            long untilSeconds) {
        this.acceptsEdit = acceptsEdit;
        this.out = out;
        this.answers = answers;
        this.fix = fix;
        this.untilSeconds = untilSeconds;
    }

    /// Runs the tool.
    ///
    /// @param words what follows `check-aof`
    /// @param answers where the user's answers come from
    /// @return the exit status
    public static int run(List<String> words, PrintStream out, BufferedReader answers) {
        boolean fix = false;
        boolean acceptsEdit = false;
        long until = 0;
        String file;
        if (words.size() == 1 && !words.getFirst().startsWith("--")) {
            file = words.getFirst();
        } else if (words.size() == 2
                && List.of("--fix", "--accept-edit").contains(words.getFirst())) {
            fix = true;
            acceptsEdit = words.getFirst().equals("--accept-edit");
            file = words.get(1);
        } else if (words.size() == 3 && words.getFirst().equals("--truncate-to-timestamp")) {
            until = IntegerText.parseOr(words.get(1), 0);
            if (until <= 0) {
                out.println("Invalid timestamp, aborting...");
                return 1;
            }
            file = words.get(2);
        } else {
            out.print(USAGE);
            return words.equals(List.of("--help")) ? 0 : 1;
        }
        try {
            new CheckAof(out, answers, fix, acceptsEdit, until).check(Path.of(file));
            return 0;
        } catch (GivenUp e) {
            out.println(e.getMessage());
        } catch (ManifestException e) {
            out.print(e.report());
        } catch (IOException e) {
            out.println(file + ": " + e.getMessage() + ", aborting...");
        }
        return 1;
    }

    private void check(Path file) throws IOException, GivenUp, ManifestException {
        if (!Files.exists(file)) {
            throw new GivenUp("Cannot open file " + file + ": No such file or directory");
        }
        if (isManifest(file)) {
            checkAll(file);
        } else {
            out.println("Start checking Old-Style AOF");
            say(checkFile(file, new AofFile(file.toString(), 1), true), file.toString(), "AOF");
            if (acceptsEdit) {
                acceptEdit(List.of(file), mismatch(file, null) != null);
            }
        }
    }

    /// {@return whether the file is a manifest: its first line that is not a comment begins with `file`}
    private static boolean isManifest(Path file) throws IOException {
        try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            String line = lines.readLine();
            while (line != null && line.startsWith("#")) {
                line = lines.readLine();
            }
            return line != null && line.startsWith("file");
        }
    }

    private void checkAll(Path manifestFile) throws IOException, GivenUp, ManifestException {
        out.println("Start checking Multi Part AOF");
        byte[] text = Files.readAllBytes(manifestFile);
        AofManifest manifest =
                ManifestText.parse(acceptsEdit ? ManifestText.withoutChecksum(text) : text);
        AofFile base = manifest.base();
        int left = manifest.toLoad().size();
        if (base != null) {
            boolean rdb = startsWithMagic(existing(manifestFile, base));
            out.println("Start to check BASE AOF (" + (rdb ? "RDB" : "RESP") + " format).");
            left--;
            say(checkFile(existing(manifestFile, base), base, left == 0), base.name(), "BASE AOF");
        }
        if (!manifest.increments().isEmpty()) {
            out.println("Start to check INCR files.");
        }
        for (AofFile increment : manifest.increments()) {
            left--;
            say(
                    checkFile(existing(manifestFile, increment), increment, left == 0),
                    increment.name(),
                    "INCR AOF");
        }
        if (acceptsEdit) {
            boolean edited = isEdited(manifestFile, text);
            acceptEdit(
                    manifest.toLoad().stream()
                            .map(file -> manifestFile.resolveSibling(file.name()))
                            .toList(),
                    edited);
            if (edited) {
                // In place, so that it keeps its owner when root runs this.
                Files.write(
                        manifestFile,
                        ManifestText.withoutChecksum(text),
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.DSYNC);
            }
        }
        out.println("All AOF files and manifest are valid");
    }

    private static boolean isEdited(Path manifestFile, byte[] text) throws IOException {
        try {
            for (AofFile file : ManifestText.parse(text).toLoad()) {
                if (mismatch(manifestFile.resolveSibling(file.name()), file.sum()) != null) {
                    return true;
                }
            }
            return false;
        } catch (ManifestException _) {
            // Without its checksum it was valid.
            return true;
        }
    }

    /// The last file is marked in any case, because it has the replication offset of all.
    private void acceptEdit(List<Path> files, boolean edited) throws IOException {
        if (!edited) {
            out.println("No checksum differs, so there is no edit to accept");
            return;
        }
        for (Path file : files) {
            if (!startsWithMagic(file)
                    && (file.equals(files.getLast()) || mismatch(file, null) != null)) {
                leaveInSyncSet(file);
                AofEdits.confirm(file);
            }
        }
        out.println("The edit is accepted");
    }

    private static Path existing(Path manifestFile, AofFile file) throws GivenUp {
        Path path = manifestFile.resolveSibling(file.name());
        if (!Files.exists(path)) {
            throw new GivenUp(
                    "Cannot open file " + path + ": No such file or directory, aborting...");
        }
        return path;
    }

    private void say(Verdict verdict, String name, String type) {
        out.println(
                switch (verdict) {
                    case OK -> type + " " + name + " is valid";
                    case EMPTY -> type + " " + name + " is empty";
                    case TRUNCATED -> "Successfully truncated AOF " + name;
                    case CUT_TO_TIMESTAMP ->
                            "Successfully truncated AOF " + name + " to timestamp " + untilSeconds;
                });
    }

    private static boolean startsWithMagic(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            byte[] first = new byte[RdbReader.MAGIC_BYTES];
            return channel.read(ByteBuffer.wrap(first), 0) == first.length
                    && RdbReader.isRdb(first);
        }
    }

    /// How much of a file is valid.
    ///
    /// @param problem the error that follows, or null when the file ends there
    /// @param timestampAt offset of the first timestamp that is too late, or -1
    private record Extent(long bytes, @Nullable String problem, long timestampAt) {}

    private Verdict checkFile(Path path, AofFile file, boolean last) throws IOException, GivenUp {
        String name = file.name();
        long bytes = Files.size(path);
        AofFormatException mismatch = acceptsEdit ? null : mismatch(path, file.sum());
        if (mismatch != null && file.sum() != null) {
            throw new GivenUp(
                    "AOF "
                            + name
                            + " is damaged: "
                            + mismatch.reason()
                            + ". Restore a backup."
                            + IF_EDITED);
        }
        if (bytes == 0) {
            return Verdict.EMPTY;
        }
        Extent extent;
        long written;
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            long from = startsWithMagic(path) ? checkRdb(channel, name) : 0;
            written = last ? AofReader.withoutZeros(channel, from, bytes) : bytes;
            extent = measure(channel, written, from);
            if (mismatch != null
                    && (extent.timestampAt < 0 || mismatch.offset() < extent.timestampAt)) {
                extent =
                        new Extent(
                                Math.min(extent.bytes, Math.max(from, mismatch.offset())),
                                at(mismatch.offset(), mismatch.reason()),
                                -1);
            }
            line += AofLines.count(channel.position(from));
        }
        if (extent.timestampAt >= 0) {
            cutToTimestamp(path, extent.timestampAt, last);
            return Verdict.CUT_TO_TIMESTAMP;
        }
        if (extent.problem != null) {
            out.println(extent.problem);
        }
        if (written < bytes) {
            out.println(
                    at(
                            written,
                            "The file ends in zeros, as after a power loss; a node cuts them off"));
        }
        long behind = (fix ? bytes : written) - extent.bytes;
        if (behind == 0 && untilSeconds > 0) {
            out.println("Truncate nothing in AOF " + name + " to timestamp " + untilSeconds);
            return Verdict.OK;
        }
        out.println(
                "AOF analyzed: filename=%s, size=%d, ok_up_to=%d, ok_up_to_line=%d, diff=%d"
                        .formatted(name, bytes, extent.bytes, line, behind));
        if (behind == 0) {
            return Verdict.OK;
        }
        if (!fix) {
            throw new GivenUp(
                    "AOF "
                            + name
                            + " is not valid. Use the --fix option to try fixing it."
                            + (mismatch == null ? "" : IF_EDITED));
        }
        takeAway(path, name, bytes, extent.bytes, last);
        return Verdict.TRUNCATED;
    }

    /// {@return where the file differs from its checksum lines, or null}
    private static @Nullable AofFormatException mismatch(Path path, @Nullable FileSum expected)
            throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            AofVerifier.verify(channel, expected);
            return null;
        } catch (AofFormatException e) {
            return e;
        }
    }

    private Extent measure(FileChannel channel, long bytes, long from) throws IOException {
        long[] tooLateAt = {-1};
        var reader =
                AofReader.splittingTransactions(
                        channel,
                        from,
                        bytes,
                        (offset, text) -> {
                            if (isTooLate(text)) {
                                tooLateAt[0] = offset;
                            }
                            return tooLateAt[0] < 0;
                        });
        String problem = null;
        try {
            reader.skipAll();
            if (reader.endsInTransaction()) {
                problem = at(bytes, "Reached EOF before reading EXEC for MULTI");
            } else if (reader.isCutOff()) {
                problem = at(reader.validBytes(), "Unexpected end of file in a command");
            }
        } catch (AofFormatException e) {
            problem = at(e.offset(), "format error: " + e.reason());
        }
        return new Extent(reader.validBytes(), problem, tooLateAt[0]);
    }

    private boolean isTooLate(String annotation) throws IOException {
        if (untilSeconds == 0 || !annotation.startsWith("#TS:")) {
            return false;
        }
        long written = IntegerText.parseOr(annotation.substring("#TS:".length()).strip(), 0);
        if (written == 0) {
            throw new IOException("Invalid timestamp annotation");
        }
        return written > untilSeconds;
    }

    private static String at(long offset, String what) {
        return "0x%16x: %s".formatted(offset, what);
    }

    /// {@return the offset where the RDB part ends}
    private long checkRdb(FileChannel channel, String name) throws IOException, GivenUp {
        out.println("[offset 0] Checking RDB file " + name);
        var reader =
                new RdbReader(
                        RdbSource.of(
                                Channels.newInputStream(channel),
                                channel.size() - channel.position()),
                        new RdbLimits(RdbLimits.STRING_BYTES_MAX, Integer.MAX_VALUE, true, true));
        reader.onRepair(repair -> out.println(CheckRdb.REPAIRED + repair.message()));
        long keys = 0;
        try {
            for (RdbRecord record = reader.next();
                    !(record instanceof RdbRecord.End);
                    record = reader.next()) {
                keys += record instanceof RdbRecord.Entry ? 1 : 0;
            }
        } catch (RdbFormatException e) {
            out.println("[offset " + e.offset() + "] " + e.reason());
            if (e.nextStep() != null) {
                throw new GivenUp("RDB preamble of AOF file cannot be loaded: " + e.nextStep());
            }
            throw new GivenUp("RDB preamble of AOF file is not sane, aborting.");
        }
        out.println("[offset " + reader.offset() + "] \\o/ RDB looks OK! \\o/");
        out.println("[info] " + keys + " keys read");
        out.println("RDB preamble is OK, proceeding with AOF tail...");
        return reader.offset();
    }

    private void cutToTimestamp(Path path, long offset, boolean last) throws IOException, GivenUp {
        if (offset == 0) {
            throw new GivenUp(
                    "AOF "
                            + path
                            + " has nothing before timestamp "
                            + untilSeconds
                            + ", aborting...");
        }
        if (!last) {
            throw new GivenUp(
                    "Failed to truncate AOF "
                            + path
                            + " to timestamp "
                            + untilSeconds
                            + " to offset "
                            + offset
                            + " because it is not the last file.\n"
                            + "If you insist, please delete all files after this file according to"
                            + " the manifest file and delete the corresponding records in manifest"
                            + " file manually, and its checksum line too. Then re-run check-aof.");
        }
        truncate(path, offset);
    }

    private void takeAway(Path path, String name, long from, long to, boolean last)
            throws IOException, GivenUp {
        if (!last) {
            throw new GivenUp(
                    "Failed to truncate AOF " + name + " because it is not the last file");
        }
        out.println(
                "This will shrink the AOF %s from %d bytes, with %d bytes, to %d bytes"
                        .formatted(name, from, from - to, to));
        out.print("Continue? [y/N]: ");
        out.flush();
        String answer = answers.readLine();
        if (answer == null || !answer.regionMatches(true, 0, "y", 0, 1)) {
            throw new GivenUp("Aborting...");
        }
        truncate(path, to);
    }

    /// The files may lose acknowledged writes, so the node must leave its in-sync set.
    private static void leaveInSyncSet(Path path) throws IOException {
        AofDirectory directory = AofDirectory.ofFile(new SystemDisk(), path);
        directory.adoptMarks();
        new IncarnationFile(directory).delete();
    }

    private static void truncate(Path path, long bytes) throws IOException {
        leaveInSyncSet(path);
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            channel.truncate(bytes);
            channel.force(true);
        }
    }
}
