// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aside;

import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.file.DataFiles;
import dev.dunlin.node.disk.DiskClaim;
import dev.dunlin.node.persistence.aof.Disk;
import dev.dunlin.node.persistence.aof.FileKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory in which one node keeps its copies, with a subdirectory for each.
///
/// Thread: any that may wait for the disk. It has no state but the files.
///
/// @param root a child of `dir` that no other node uses
public record SetAsideStore(Disk disk, Path root, Owner owner) implements FileKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(SetAsideStore.class);

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    /// The node. Its methods are called on any thread.
    public interface Owner {
        SetAsideRules rules();

        /// {@return the slots of its shard; all while they are not known}
        SlotSet slots();

        long nowMs();

        /// Files were set aside, or could not be.
        ///
        /// @param problem null after success
        void filesKept(@Nullable String problem);
    }

    @FunctionalInterface
    private interface Filling {
        void into(Path directory) throws IOException;
    }

    /// {@return all copies, the oldest first}
    public List<StoredCopy> list() throws IOException {
        List<StoredCopy> found = new ArrayList<>();
        for (String name : disk.names(root)) {
            try {
                Path directory = root.resolve(name);
                StoredCopy copy = Files.isDirectory(directory) ? StoredCopy.in(directory) : null;
                if (copy != null) {
                    found.add(copy);
                }
            } catch (NoSuchFileException e) {
                LOG.debug("a copy was deleted while it was listed name={}", name, e);
            }
        }
        found.sort(Comparator.comparingLong(copy -> copy.facts().setAsideMs()));
        return found;
    }

    public List<SetAsideCopy> copies() throws IOException {
        return list().stream().map(StoredCopy::facts).toList();
    }

    public StoredCopy find(String name) throws IOException {
        return list().stream()
                .filter(copy -> copy.facts().name().equals(name))
                .findAny()
                .orElseThrow(() -> new IOException("this node has no such copy"));
    }

    /// {@return the room for a copy that has yet to be written}
    public SetAsideRules.Room room(DiskClaim claim) throws IOException {
        return owner.rules().toWrite(copies(), claim.room(0));
    }

    public Path home() {
        return parent(root);
    }

    private static Path parent(Path file) {
        return Objects.requireNonNull(file.toAbsolutePath().getParent());
    }

    /// {@return the file in [#home] to which a snapshot is written}
    public String partName() {
        return "temp-" + StoredCopy.name(root) + ".part";
    }

    /// {@return the name of that file from its end until [#adopt]}
    public String completeName() {
        return "temp-" + StoredCopy.name(root) + ".rdb";
    }

    /// Deletes a snapshot that has not become a copy.
    public void deleteUnfinished() throws IOException {
        for (String name : List.of(partName(), completeName())) {
            Files.deleteIfExists(home().resolve(name));
        }
    }

    /// Makes a copy of the complete snapshot. {@return its name}
    public String adopt(
            String reason, long dataMs, long keys, SlotSet slots, @Nullable LogPosition position)
            throws IOException {
        Path directory = create(reason);
        disk.rename(home().resolve(completeName()), directory.resolve("dump.rdb"));
        return finish(
                directory, stored(directory).with(owner.nowMs(), dataMs, keys, slots, position));
    }

    @Override
    public void move(String reason, Path directory) throws IOException {
        keep(reason, kept -> disk.rename(directory, kept));
        if (owner.rules().isOff()) {
            deleteDirectory(directory);
        }
        disk.syncDirectory(parent(directory));
    }

    @Override
    public void link(String reason, List<Path> files, @Nullable Path continued) throws IOException {
        for (StoredCopy copy : list()) {
            if (copy.has(files)) {
                return;
            }
        }
        keep(
                reason,
                kept -> {
                    for (Path file : files) {
                        Path second = kept.resolve(StoredCopy.name(file));
                        if (file.equals(continued)) {
                            disk.copy(file, second);
                        } else {
                            disk.link(file, second);
                        }
                    }
                });
    }

    private void keep(String reason, Filling filling) throws IOException {
        if (owner.rules().isOff()) {
            LOG.warn("files are not set aside, because set-aside-max-size is 0 reason={}", reason);
            return;
        }
        try {
            SetAsideRules.Room room = owner.rules().underLimit(copies());
            if (room.bytes() == 0) {
                throw new IOException(room.refusal());
            }
            Path directory = filled(reason, filling);
            StoredCopy copy = stored(directory);
            long nowMs = owner.nowMs();
            // Without hard links, the files were just copied, and are newer than their data.
            long dataMs = Math.min(nowMs, copy.facts().dataMs());
            finish(directory, copy.with(nowMs, dataMs, -1, owner.slots(), null));
        } catch (IOException e) {
            String problem = "the " + reason + " files cannot be set aside: " + e.getMessage();
            owner.filesKept(problem);
            throw new IOException(problem, e);
        }
        owner.filesKept(null);
    }

    /// A filling that fails has taken no file away, so its part of a copy is of no use.
    private Path filled(String reason, Filling filling) throws IOException {
        Path directory = create(reason);
        try {
            filling.into(directory);
            return directory;
        } catch (IOException e) {
            deleteDirectory(directory);
            throw e;
        }
    }

    /// {@return a new, empty directory for a copy}
    private Path create(String reason) throws IOException {
        disk.createDirectory(root);
        disk.syncDirectory(home());
        String name = reason + "-" + TIME.format(Instant.ofEpochMilli(owner.nowMs()));
        Path directory = root.resolve(name);
        for (int number = 2; disk.exists(directory); number++) {
            directory = root.resolve(name + "-" + number);
        }
        return DataFiles.createDirectory(directory);
    }

    private static StoredCopy stored(Path directory) throws IOException {
        StoredCopy copy = StoredCopy.in(directory);
        if (copy == null) {
            throw new IOException(directory + " is empty");
        }
        return copy;
    }

    private String finish(Path directory, StoredCopy copy) throws IOException {
        copy.describeIn(directory);
        disk.syncDirectory(root);
        LOG.warn(
                "data was set aside; see clusterctl set-aside list reason={} directory={} bytes={}",
                copy.facts().reason(),
                directory,
                copy.facts().bytes());
        return copy.facts().name();
    }

    /// Names the slots of the copies of files that were made since `sinceMs`, before the node knew its shard.
    public void noteSlots(long sinceMs, SlotSet slots) throws IOException {
        for (StoredCopy copy : list()) {
            SetAsideCopy facts = copy.facts();
            Path directory = root.resolve(facts.name());
            if (facts.keys() < 0 && facts.setAsideMs() >= sinceMs && disk.exists(directory)) {
                copy.with(facts.setAsideMs(), facts.dataMs(), -1, slots, null)
                        .describeIn(directory);
            }
        }
    }

    /// Records that the keys of a copy were merged into a cluster now.
    public void noteMerge(String name, boolean whole, String clusterId) throws IOException {
        StoredCopy copy = find(name);
        copy.after(new SetAsideCopy.Merge(owner.nowMs(), whole, clusterId))
                .describeIn(parent(copy.files().getFirst()));
    }

    public void delete(String name) throws IOException {
        deleteDirectory(parent(find(name).files().getFirst()));
        LOG.warn("a copy that was set aside is deleted name={}", name);
    }

    private void deleteDirectory(Path directory) throws IOException {
        for (String name : disk.names(directory)) {
            disk.delete(directory.resolve(name));
        }
        Files.delete(directory);
    }
}
