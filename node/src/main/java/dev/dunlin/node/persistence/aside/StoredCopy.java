// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aside;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.file.AtomicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One copy on disk: a dump file, or the files of an append-only file.
///
/// Thread: any that may wait for the disk.
public record StoredCopy(SetAsideCopy facts, List<Path> files) {
    private static final Logger LOG = LoggerFactory.getLogger(StoredCopy.class);

    /// The file beside the data that says what it is. Without it, the names and times of the files have to do.
    static final String DESCRIPTION = "copy.txt";

    private static final Pattern NAME = Pattern.compile("([a-z-]+)-\\d{8}-.*");

    /// {@return the copy in a directory of the store; null if it has no data}
    static @Nullable StoredCopy in(Path directory) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(directory)) {
            files =
                    all.filter(file ->
                                    Files.isRegularFile(file) && !name(file).contains(DESCRIPTION))
                            .sorted()
                            .toList();
        }
        if (files.isEmpty()) {
            return null;
        }
        Matcher name = NAME.matcher(name(directory));
        StoredCopy found = of(directory, name.matches() ? name.group(1) : "unknown", files);
        try {
            SetAsideCopy said =
                    SetAsideCopy.parse(
                            Files.readString(directory.resolve(DESCRIPTION), ISO_8859_1).strip());
            StoredCopy described =
                    found.with(
                            said.setAsideMs(),
                            said.dataMs(),
                            said.keys(),
                            said.slots(),
                            said.position());
            return said.merge() == null ? described : described.after(said.merge());
        } catch (NoSuchFileException | IllegalArgumentException e) {
            LOG.debug("a copy has no valid description directory={}", directory, e);
            return found;
        }
    }

    /// {@return a copy of which only the files are known}
    private static StoredCopy of(Path place, String reason, List<Path> files) throws IOException {
        long bytes = 0;
        for (Path file : files) {
            bytes += Files.size(file);
        }
        long changedMs = changedMs(files);
        String name = name(place).replaceAll("[^A-Za-z0-9.-]", "-");
        return new StoredCopy(
                new SetAsideCopy(name, reason, changedMs, changedMs, -1, bytes, SlotSet.ALL),
                files);
    }

    /// {@return when the last of the files was changed}
    static long changedMs(List<Path> files) throws IOException {
        long changedMs = 0;
        for (Path file : files) {
            changedMs = Math.max(changedMs, Files.getLastModifiedTime(file).toMillis());
        }
        return changedMs;
    }

    StoredCopy with(
            long setAsideMs,
            long dataMs,
            long keys,
            SlotSet slots,
            @Nullable LogPosition position) {
        return new StoredCopy(
                new SetAsideCopy(
                        facts.name(),
                        facts.reason(),
                        setAsideMs,
                        dataMs,
                        keys,
                        facts.bytes(),
                        slots,
                        position,
                        facts.merge()),
                files);
    }

    StoredCopy after(SetAsideCopy.Merge merge) {
        return new StoredCopy(facts.after(merge), files);
    }

    void describeIn(Path directory) throws IOException {
        AtomicFile.replace(directory.resolve(DESCRIPTION), (facts + "\n").getBytes(ISO_8859_1));
    }

    public static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    /// {@return whether it has these files, with the same content}
    boolean has(List<Path> others) throws IOException {
        if (others.size() != files.size()) {
            return false;
        }
        for (Path other : others) {
            Path own = file(name(other));
            if (own == null
                    || Files.size(own) != Files.size(other)
                    || Files.mismatch(own, other) >= 0) {
                return false;
            }
        }
        return true;
    }

    private @Nullable Path file(String name) {
        return files.stream().filter(file -> name(file).equals(name)).findAny().orElse(null);
    }

    /// {@return a part of one of its files; no bytes at the end}
    public byte[] read(String name, long offset, int bytesMax) throws IOException {
        Path file = file(name);
        if (file == null) {
            throw new IOException("the copy has no such file");
        }
        try (FileChannel channel = FileChannel.open(file)) {
            var part = ByteBuffer.allocate(Math.clamp(channel.size() - offset, 0, bytesMax));
            while (part.hasRemaining()) {
                if (channel.read(part, offset + part.position()) < 0) {
                    throw new IOException("the file has become shorter");
                }
            }
            return part.array();
        }
    }
}
