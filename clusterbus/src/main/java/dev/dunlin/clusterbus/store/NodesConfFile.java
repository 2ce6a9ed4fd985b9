// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.file.DataFiles;
import dev.dunlin.clusterbus.model.PersistedState;
import dev.dunlin.clusterbus.store.NodesConfChecksum.Verdict;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// nodes.conf on disk. A node that starts finds either the old or the new
/// state, also after a crash.
///
/// Every state that is synced is written twice, with a checksum: to the file and to a copy beside it
/// (`nodes.conf.synced`). So votes and promises survive damage to either. Most changes are not
/// synced, as that takes time, and go only to the file. If a power cut then leaves it incomplete,
/// the copy is read too.
///
/// A short file is overwritten with a single write: file systems make a rename over a file wait for
/// its content, and each slot migration saves the file five times. To sync such a state, first the file is
/// overwritten and forced, and then the copy. So a power cut damages at most one of them, and the other has
/// the last synced state or the new one.
///
/// A complete file without a checksum may be an edit or the work of Redis, so that the copy is stale. It may also be a torn write that has
/// lost a vote. If it differs from an intact copy, the operator has to choose.
///
/// The lock is on a separate file (`nodes.conf.lock`), because a lock on nodes.conf itself would be
/// lost when that is replaced.
///
/// Thread: one owner, which is the `StateSaver` after the start. Calls wait for the disk.
public final class NodesConfFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodesConfFile.class);

    /// A cluster of ten thousand nodes has a file of 3 MB.
    private static final long BYTES_MAX = 64L * 1024 * 1024;

    /// A write of up to this size is atomic if the process dies.
    private static final int PAGE_BYTES = 4096;

    private final Path file;
    private final Path temporary;
    private final Path synced;
    private final Path directory;
    private final boolean tls;
    private final Disk disk;
    private final FileChannel lockChannel;
    private final FileLock lock;

    /// What the file and the copy hold; null before this process has written them.
    private byte @Nullable [] inFile;

    private byte @Nullable [] inCopy;

    /// Whether the names of both files are on the device, so that forcing their content is enough.
    private boolean namesAreSynced;

    private NodesConfFile(
            Path file, boolean tls, Disk disk, FileChannel lockChannel, FileLock lock) {
        this.file = file;
        this.temporary = sibling(file, ".tmp");
        this.synced = sibling(file, ".synced");
        this.directory = Objects.requireNonNull(file.getParent(), "an absolute path has a parent");
        this.tls = tls;
        this.disk = disk;
        this.lockChannel = lockChannel;
        this.lock = lock;
    }

    /// Takes the lock; the file itself need not exist yet.
    ///
    /// Throws `NodesConfException` when another node, of this process or another one, holds it.
    ///
    /// @param tls `tls-cluster`; see [NodesConf]
    public static NodesConfFile open(Path file, boolean tls)
            throws IOException, NodesConfException {
        return open(file, tls, new Disk.Real());
    }

    static NodesConfFile open(Path file, boolean tls, Disk disk)
            throws IOException, NodesConfException {
        Path absolute = file.toAbsolutePath();
        var channel = DataFiles.open(sibling(absolute, ".lock"));
        FileLock lock = null;
        try {
            lock = tryLock(channel);
            if (lock == null) {
                throw new NodesConfException(
                        "the cluster configuration file "
                                + absolute
                                + " is already used by a different node; give each node its own file");
            }
            return new NodesConfFile(absolute, tls, disk, channel, lock);
        } finally {
            if (lock == null) {
                channel.close();
            }
        }
    }

    private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException _) {
            // Another node in this JVM holds the lock.
            return null;
        }
    }

    private static Path sibling(Path file, String suffix) {
        return file.resolveSibling(file.getFileName() + suffix);
    }

    /// Reads the file, or its copy if the file is damaged, and writes both again.
    ///
    /// @return the state, or null for a new node
    public @Nullable PersistedState load() throws IOException, NodesConfException {
        PersistedState state = Files.exists(file) ? loadFile() : loadWithoutFile();
        if (state != null) {
            // The process may have ended before the system wrote the file.
            replaceBoth(content(state));
        }
        return state;
    }

    /// Parses a file that a running server may own. It takes no lock and writes nothing.
    ///
    /// @throws NodesConfException if its text would keep a node from starting
    public static void checkText(Path file, boolean tls) throws IOException, NodesConfException {
        byte[] content = readIfThere(file);
        byte[] copy = readIfThere(sibling(file, ".synced"));
        if (NodesConfChecksum.verify(copy) == Verdict.INTACT) {
            requireNoConflict(file, content, copy, tls);
        } else if (content.length > 0) {
            parse(file, content, tls);
        }
    }

    /// @param copy intact
    private static void requireNoConflict(Path file, byte[] content, byte[] copy, boolean tls)
            throws NodesConfException {
        if (NodesConfChecksum.verify(content) != Verdict.UNCHECKED) {
            return;
        }
        Path synced = sibling(file, ".synced");
        PersistedState ofCopy = parse(synced, copy, tls);
        String problem = "";
        try {
            if (NodesConf.read(new String(content, UTF_8), tls).equals(ofCopy)) {
                return;
            }
        } catch (NodesConfException broken) {
            problem = " (" + broken.getMessage() + ")";
        }
        throw new NodesConfException(
                ("%1$s has no checksum, and differs from its synced copy%3$s. Both are left unchanged."
                                + " If you have edited it, or another server has used it since, run `rm %2$s`."
                                + " Otherwise it is damaged, so run `cp %2$s %1$s`")
                        .formatted(file, synced, problem));
    }

    private @Nullable PersistedState loadFile() throws IOException, NodesConfException {
        byte[] content = read(file);
        Verdict verdict = NodesConfChecksum.verify(content);
        byte[] copy = readIfThere(synced);
        Verdict ofCopy = NodesConfChecksum.verify(copy);
        if (ofCopy == Verdict.INTACT) {
            requireNoConflict(file, content, copy, tls);
        }
        if (verdict == Verdict.CUT_OFF && ofCopy == Verdict.UNCHECKED) {
            // The copy of an earlier release is current only if the file was not synced.
            return instead(copy, "it is incomplete");
        }
        try {
            if (verdict == Verdict.DAMAGED) {
                throw new NodesConfException(
                        file
                                + ": checksum mismatch; if you have edited it, remove the checksum from its last line");
            }
            if (verdict == Verdict.CUT_OFF && Files.exists(synced)) {
                throw new NodesConfException(
                        file
                                + ": it is incomplete; delete it and "
                                + synced
                                + " to start a new node");
            }
            return content.length == 0 ? null : parse(file, content, tls);
        } catch (NodesConfException broken) {
            if (ofCopy != Verdict.INTACT) {
                throw broken;
            }
            disk.write(sibling(file, ".damaged"), content);
            // The advice to delete both files is wrong while the copy is intact.
            String why = verdict == Verdict.CUT_OFF ? "it is incomplete" : broken.getMessage();
            return instead(copy, String.valueOf(why));
        }
    }

    /// As in Redis, deleting the file makes a new node. But a node of a lossless cluster keeps its id while the copy exists, because other
    /// nodes depend on it as a member or keeper.
    private @Nullable PersistedState loadWithoutFile() throws IOException, NodesConfException {
        byte[] copy = readIfThere(synced);
        if (NodesConfChecksum.verify(copy) == Verdict.INTACT
                && parse(synced, copy, tls).records().stream()
                        .anyMatch(kept -> kept.activeRecord() != null)) {
            return instead(copy, "it is missing; to start a new node, delete the copy too");
        }
        Files.deleteIfExists(synced);
        return null;
    }

    private PersistedState instead(byte[] copy, String why) throws NodesConfException {
        LOG.warn("cannot use nodes.conf, using its synced copy file={} reason=\"{}\"", synced, why);
        return parse(synced, copy, tls);
    }

    private static byte[] readIfThere(Path from) throws IOException, NodesConfException {
        try {
            return read(from);
        } catch (NoSuchFileException _) {
            return new byte[0];
        }
    }

    private static byte[] read(Path from) throws IOException, NodesConfException {
        if (Files.size(from) > BYTES_MAX) {
            throw new NodesConfException(from + " is too large to be a nodes.conf");
        }
        return Files.readAllBytes(from);
    }

    private static PersistedState parse(Path from, byte[] content, boolean tls)
            throws NodesConfException {
        try {
            return NodesConf.read(new String(content, UTF_8), tls);
        } catch (NodesConfException broken) {
            throw new NodesConfException(from + ": " + broken.getMessage());
        }
    }

    /// Replaces the file. With `fsync`, returns only after the file and the copy are on the device.
    ///
    /// After an `IOException` the file holds either the old or the new state, complete; the caller
    /// cannot know which.
    public void save(PersistedState state, boolean fsync) throws IOException {
        byte[] content = content(state);
        if (inFile == null || inCopy == null) {
            replaceBoth(content);
            return;
        }
        boolean inPlace = mayOverwrite(file, inFile, content);
        if (!fsync) {
            saveFile(content, inPlace);
        } else if (namesAreSynced && inPlace && mayOverwrite(synced, inCopy, content)) {
            overwriteBoth(content);
        } else {
            replaceBoth(content);
        }
    }

    private byte[] content(PersistedState state) {
        return NodesConfChecksum.add(NodesConf.write(state, tls));
    }

    /// A file that somebody has deleted needs a new name in its directory.
    private static boolean mayOverwrite(Path path, byte[] old, byte[] content) {
        return Math.max(old.length, content.length) <= PAGE_BYTES && Files.exists(path);
    }

    private void saveFile(byte[] content, boolean inPlace) throws IOException {
        if (inPlace) {
            disk.overwrite(file, content);
        } else {
            namesAreSynced = false;
            disk.write(temporary, content);
            disk.rename(temporary, file);
        }
        inFile = content;
    }

    private void overwriteBoth(byte[] content) throws IOException {
        inFile = null;
        disk.overwrite(file, content);
        disk.force(file);
        disk.overwrite(synced, content);
        disk.force(synced);
        inFile = content;
        inCopy = content;
    }

    private void replaceBoth(byte[] content) throws IOException {
        Path temporaryCopy = sibling(synced, ".new");
        disk.write(temporaryCopy, content);
        disk.write(temporary, content);
        disk.force(temporaryCopy);
        disk.force(temporary);
        inFile = null;
        disk.rename(temporaryCopy, synced);
        disk.rename(temporary, file);
        disk.forceDirectory(directory);
        namesAreSynced = true;
        inFile = content;
        inCopy = content;
    }

    /// Overwrites the copy with its own content, and syncs it. That needs no space, and an interruption changes nothing.
    public void syncAgain() throws IOException {
        if (inCopy != null) {
            disk.overwrite(synced, inCopy);
            disk.force(synced);
        }
    }

    /// Compares both files with what was saved, and saves them again if one differs.
    ///
    /// @param onDamage gets the name of that file
    public void check(Consumer<String> onDamage) throws IOException {
        if (inFile == null || inCopy == null) {
            return;
        }
        Path damaged = !holds(file, inFile) ? file : !holds(synced, inCopy) ? synced : null;
        if (damaged != null) {
            onDamage.accept(damaged.toString());
            replaceBoth(inFile);
        }
    }

    private static boolean holds(Path path, byte[] content) throws IOException {
        return Files.exists(path)
                && Files.size(path) == content.length
                && Arrays.equals(Files.readAllBytes(path), content);
    }

    /// Gives up the lock.
    @Override
    public void close() throws IOException {
        try (lockChannel) {
            if (lock.isValid()) {
                lock.release();
            }
        }
    }
}
