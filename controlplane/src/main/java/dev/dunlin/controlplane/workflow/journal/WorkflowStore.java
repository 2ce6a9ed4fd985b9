// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.journal;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.file.DataFiles;
import dev.dunlin.controlplane.workflow.known.Cordons;
import dev.dunlin.controlplane.workflow.known.JournalCodec;
import dev.dunlin.controlplane.workflow.plan.Plan;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The journal: what was planned, which steps are done, how it ended.
///
/// One file per workflow, one record per line, `crc32c json`, in the order in which they happened:
///
/// ```
/// wf-00000007.journal
///   6f1d2c3a {"record":"started", "plan":{...}, ...}
///   09a8b7c6 {"record":"stepDone", "step":0, ...}
///   ...
///   1a2b3c4d {"record":"stateChanged", "state":"SUCCEEDED", ...}
/// ```
///
/// A record is on disk (fsync) when [#append] returns. A crash can cut off only the last line. Such
/// a line is dropped: what it says had not been promised to anyone, and each step can be run again.
///
/// What a workflow has [Moved] is in a file beside its journal, such as `wf-000007.progress`, because it changes every second, and because an earlier
/// release could not read a new kind of record.
///
/// Thread: any; one process at a time holds the directory by a lock file.
public final class WorkflowStore implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(WorkflowStore.class);

    /// How many ended workflows are kept; the oldest are deleted first.
    public static final int ENDED_MAX = 500;

    private static final String PREFIX = "wf-";
    private static final String SUFFIX = ".journal";
    private static final String PROGRESS_SUFFIX = ".progress";
    private static final int CRC_CHARS = 8;
    private static final Pattern RECORD = Pattern.compile("[0-9a-f]{8} \\{\"record\":");

    private final Path directory;
    private final FileChannel lockChannel;

    private final FileLock lock;
    private final ConfigurationFiles configurations;
    private final Cordons cordons;

    /// Called around each write; tests make the process "crash" here.
    private final Runnable beforeAppend;

    private final Runnable afterAppend;

    /// One line of a journal.
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "record")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Entry.Started.class, name = "started"),
        @JsonSubTypes.Type(value = Entry.Limited.class, name = "limited"),
        @JsonSubTypes.Type(value = Entry.Paused.class, name = "paused"),
        @JsonSubTypes.Type(value = Entry.StepDone.class, name = "stepDone"),
        @JsonSubTypes.Type(value = Entry.StateChanged.class, name = "stateChanged"),
    })
    public sealed interface Entry {
        /// The workflow exists from here on and will be run.
        ///
        /// @param caller absent in older journals, as is `backoff`
        record Started(
                Plan plan,
                String requestId,
                String reason,
                int slotsPerSecondMax,
                long atMs,
                @Nullable String caller,
                @Nullable BackoffLimits backoff,
                boolean noWaitWarmUp)
                implements Entry {
            public Order order() {
                return new Order(
                        requestId,
                        reason,
                        Objects.requireNonNullElse(caller, ""),
                        slotsPerSecondMax,
                        Objects.requireNonNullElse(backoff, BackoffLimits.DEFAULT),
                        noWaitWarmUp);
            }
        }

        /// Slots move no faster than this from here on; 0 is no limit.
        record Limited(int slotsPerSecondMax, long atMs) implements Entry {}

        /// It was paused, or resumed if `paused` is false.
        record Paused(boolean paused, long atMs) implements Entry {}

        /// Step number `step`, from 0, is done.
        record StepDone(int step, long atMs) implements Entry {}

        /// It was cancelled, has ended, or was started again.
        record StateChanged(Workflow.State state, @Nullable Failure failure, long atMs)
                implements Entry {}
    }

    /// Opens the journals in `directory`, which is created if it does not exist.
    ///
    /// Throws [IOException] when another process has them open.
    public WorkflowStore(Path directory) throws IOException {
        this(directory, () -> {}, () -> {});
    }

    public WorkflowStore(Path directory, Runnable beforeAppend, Runnable afterAppend)
            throws IOException {
        this.directory = directory;
        this.beforeAppend = beforeAppend;
        this.afterAppend = afterAppend;
        DataFiles.createDirectories(directory);
        lockChannel = DataFiles.open(directory.resolve("lock"));
        lock = lockOrThrow(lockChannel, directory);
        configurations = new ConfigurationFiles(directory);
        cordons = new Cordons(directory.resolve("drained.json"));
    }

    /// {@return the versions of the stored configuration that steps refer to}
    public ConfigurationFiles configurations() {
        return configurations;
    }

    /// {@return what steps have marked as drained}
    public Cordons cordons() {
        return cordons;
    }

    private static FileLock lockOrThrow(FileChannel channel, Path directory) throws IOException {
        FileLock held = null;
        try {
            held = channel.tryLock();
        } catch (OverlappingFileLockException _) {
            // This process has the lock itself; that is an error below, like any other holder.
        }
        if (held == null) {
            channel.close();
            throw new IOException("another control plane uses " + directory);
        }
        return held;
    }

    /// {@return the journal of each workflow, by id, ascending}
    public Map<String, List<Entry>> load() throws IOException {
        var journals = new TreeMap<String, List<Entry>>();
        try (var files = Files.newDirectoryStream(directory, PREFIX + "*" + SUFFIX)) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                var entries = read(file);
                if (!entries.isEmpty()) {
                    journals.put(name.substring(0, name.length() - SUFFIX.length()), entries);
                }
            }
        }
        return journals;
    }

    /// {@return the id of the `number`-th workflow}
    public static String id(long number) {
        return PREFIX + String.format(Locale.ROOT, "%06d", number);
    }

    /// {@return the number in an id}
    public static long number(String id) {
        try {
            return Long.parseLong(id.substring(PREFIX.length()));
        } catch (NumberFormatException | IndexOutOfBoundsException _) {
            return 0;
        }
    }

    /// Writes one record and waits until the disk has it.
    ///
    /// One at a time: a workflow's own thread and someone who cancels it write to the same file,
    /// and each looks for its end.
    public synchronized void append(String id, Entry entry) throws IOException {
        beforeAppend.run();
        String json = JournalCodec.write(entry);
        byte[] line = (crc(json) + " " + json + "\n").getBytes(StandardCharsets.UTF_8);
        Path file = directory.resolve(id + SUFFIX);
        boolean fresh = !Files.exists(file);
        if (fresh) {
            // An operator may have moved away a damaged journal with this id.
            Files.deleteIfExists(directory.resolve(id + PROGRESS_SUFFIX));
        }
        try (var channel = DataFiles.open(file, StandardOpenOption.READ)) {
            channel.position(endOfLastLine(channel));
            channel.truncate(channel.position());
            var buffer = ByteBuffer.wrap(line);
            while (buffer.hasRemaining()) {
                channel.write(buffer);
            }
            channel.force(true);
        }
        if (fresh) {
            AtomicFile.syncDirectory(directory);
        }
        afterAppend.run();
    }

    /// {@return where the next record goes: after the last complete line, in place of an incomplete
    /// one that a crash has left}
    private static long endOfLastLine(FileChannel channel) throws IOException {
        long end = channel.size();
        var one = ByteBuffer.allocate(1);
        while (end > 0) {
            one.clear();
            if (channel.read(one, end - 1) == 1 && one.get(0) == '\n') {
                return end;
            }
            end--;
        }
        return 0;
    }

    public void saveMoved(String id, Moved moved) throws IOException {
        AtomicFile.replace(
                directory.resolve(id + PROGRESS_SUFFIX),
                JournalCodec.write(moved).getBytes(StandardCharsets.UTF_8));
    }

    /// {@return what was saved last} The file only informs people, so a workflow can do without it.
    public Moved moved(String id) {
        Path file = directory.resolve(id + PROGRESS_SUFFIX);
        try {
            return Files.exists(file)
                    ? Objects.requireNonNullElse(
                            JournalCodec.read(Files.readString(file), Moved.class), Moved.NOTHING)
                    : Moved.NOTHING;
        } catch (IOException e) {
            LOG.warn(
                    "progress of a workflow cannot be read file={} reason=\"{}\"",
                    file,
                    e.toString());
            return Moved.NOTHING;
        }
    }

    /// Deletes the journal of a workflow that has ended.
    public void delete(String id) throws IOException {
        Files.deleteIfExists(directory.resolve(id + PROGRESS_SUFFIX));
        Files.deleteIfExists(directory.resolve(id + SUFFIX));
    }

    @Override
    public void close() throws IOException {
        lock.close();
        lockChannel.close();
    }

    private static List<Entry> read(Path file) throws IOException {
        var entries = new ArrayList<Entry>();
        String text = Files.readString(file, StandardCharsets.UTF_8);
        int start = 0;
        int end = text.indexOf('\n', start);
        while (end >= 0) {
            String line = text.substring(start, end);
            // The first release could write two records over each other and leave the end of the
            // longer one as a line.
            if (entries.isEmpty() || RECORD.matcher(line).lookingAt()) {
                entries.add(parse(file, line));
            } else {
                LOG.warn("rest of an overwritten record skipped file={} text={}", file, line);
            }
            start = end + 1;
            end = text.indexOf('\n', start);
        }
        return entries;
    }

    private static Entry parse(Path file, String line) throws IOException {
        if (line.length() <= CRC_CHARS
                || !line.startsWith(crc(line.substring(CRC_CHARS + 1)) + " ")) {
            throw new IOException(
                    file + " is damaged; move it away to start without this workflow: " + line);
        }
        return JournalCodec.read(line.substring(CRC_CHARS + 1), Entry.class);
    }

    private static String crc(String json) {
        var crc = new CRC32C();
        crc.update(json.getBytes(StandardCharsets.UTF_8));
        return String.format(Locale.ROOT, "%08x", crc.getValue());
    }
}
