// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.clusterbus.model.PersistedState;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// nodes.conf on disk. It is replaced atomically, so a reader finds either the old or the new
/// state, also after a crash.
///
/// Most changes are not synced, as that takes time. A power cut may then leave the file empty or
/// incomplete, and the node would come back with a new id. So the last synced state is kept beside
/// it (`nodes.conf.synced`), and is read instead.
///
/// A short file that is not the synced one is overwritten with a single write: file systems make a
/// rename over a file wait for its content, and each slot migration saves the file five times.
///
/// The lock is on a separate file (`nodes.conf.lock`), because a lock on nodes.conf itself would be
/// lost when that is replaced.
///
/// Thread: one owner, which is the bus loop after the start. Calls wait for the disk.
public final class NodesConfFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodesConfFile.class);

    /// A cluster of ten thousand nodes has a file of 3 MB.
    private static final long BYTES_MAX = 64L * 1024 * 1024;

    /// What a truncated file can start with: nothing, zeros, or a part of a node id.
    private static final Pattern BEGINNING = Pattern.compile("[0-9a-f]{0,40}([\\x00 ]|$)");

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

    /// Whether the file is on the device as it is, so that it must be kept before an unsynced one
    /// replaces it.
    private boolean onDevice;

    /// Whether the file fits into a page, and a synced state is kept beside it.
    private boolean mayOverwrite;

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
        var channel =
                FileChannel.open(
                        sibling(absolute, ".lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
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

    /// {@return what the file holds, or null when it is missing or empty, as it is for a new node}
    public @Nullable PersistedState load() throws IOException, NodesConfException {
        if (!Files.exists(file)) {
            // An operator who deletes the file wants a new node identity.
            Files.deleteIfExists(synced);
            return null;
        }
        if (isCutOff(file) && Files.exists(synced)) {
            LOG.warn(
                    "nodes.conf is incomplete after a power cut, using the last synced copy file={}",
                    file);
            return load(synced);
        }
        PersistedState state = load(file);
        if (state != null) {
            // The process may have ended before the system wrote it.
            disk.force(file);
            onDevice = true;
        }
        return state;
    }

    /// {@return whether a power cut has left only zeros or the beginning of the file, without the
    /// epochs at its end} A file that was edited by hand does not count as truncated; if it is
    /// invalid, it is refused.
    private static boolean isCutOff(Path file) throws IOException {
        if (Files.size(file) > BYTES_MAX) {
            return false;
        }
        String text = Files.readString(file, ISO_8859_1);
        boolean complete =
                text.endsWith("\n")
                        && text.startsWith("vars ", text.stripTrailing().lastIndexOf('\n') + 1);
        return !complete && BEGINNING.matcher(text).lookingAt();
    }

    private @Nullable PersistedState load(Path file) throws IOException, NodesConfException {
        if (Files.size(file) == 0) {
            return null;
        }
        if (Files.size(file) > BYTES_MAX) {
            throw new NodesConfException(file + " is too large to be a nodes.conf");
        }
        try {
            return NodesConf.read(Files.readString(file, UTF_8), tls);
        } catch (NodesConfException broken) {
            throw new NodesConfException(file + ": " + broken.getMessage());
        }
    }

    /// Replaces the file. With `fsync`, returns only after content and name are on the device.
    ///
    /// After an `IOException` the file holds either the old or the new state, complete; the caller
    /// cannot know which.
    public void save(PersistedState state, boolean fsync) throws IOException {
        byte[] content = NodesConf.write(state, tls).getBytes(UTF_8);
        boolean isShort = content.length <= PAGE_BYTES;
        if (!fsync && mayOverwrite && isShort) {
            disk.overwrite(file, content);
            return;
        }
        mayOverwrite = false;
        boolean force = fsync || !keepSynced();
        disk.write(temporary, content);
        if (force) {
            disk.force(temporary);
        }
        disk.rename(temporary, file);
        mayOverwrite = isShort && !force;
        onDevice = false;
        if (force) {
            disk.forceDirectory(directory);
            onDevice = true;
        }
    }

    /// Makes sure that there is a synced state beside the file.
    ///
    /// @return false when that is not possible, as for a new node, or in a file system without
    ///     links
    private boolean keepSynced() {
        if (!onDevice) {
            return Files.exists(synced);
        }
        try {
            disk.link(file, synced);
            return true;
        } catch (IOException e) {
            LOG.debug("cannot keep a synced copy of nodes.conf", e);
            return false;
        }
    }

    /// Gives up the lock.
    @Override
    public void close() throws IOException {
        try (lockChannel) {
            lock.release();
        }
    }
}
