// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import dev.dunlin.formats.aof.AofManifest;
import dev.dunlin.formats.aof.AofManifest.AofFile;
import dev.dunlin.formats.aof.ManifestException;
import dev.dunlin.formats.aof.ManifestText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory of the append-only file, with its manifest. Changes are made in an order that leaves a complete set of files
/// to load after every step.
///
/// A file is on disk before the manifest names it, and is deleted only after the manifest on disk lists it as history.
/// When a change fails, the manifest before it stays valid: that is what [#manifest] returns, while the directory may
/// contain either of the two.
///
/// Thread: whichever thread the [AofWriter] lets use the files; before that starts, the thread that loads them.
public final class AofFiles {
    private static final Logger LOG = LoggerFactory.getLogger(AofFiles.class);

    private final Disk disk;
    private final Path home;
    private final Path directory;
    private final String prefix;
    private AofManifest manifest = AofManifest.EMPTY;

    /// Whether the manifest on disk may differ from ours, because a change has failed or it was missing.
    private boolean unsettled;

    /// @param home the node's directory (`dir`)
    /// @param directoryName `appenddirname`
    /// @param prefix `appendfilename`
    public AofFiles(Disk disk, Path home, String directoryName, String prefix) {
        this.disk = disk;
        this.home = home;
        this.directory = home.resolve(directoryName);
        this.prefix = prefix;
    }

    public AofManifest manifest() {
        return manifest;
    }

    public Path path(AofFile file) {
        return directory.resolve(file.name());
    }

    Path manifestPath() {
        return directory.resolve(prefix + ".manifest");
    }

    private Path waitingIncrement() {
        return directory.resolve("temp-" + prefix + ".incr");
    }

    // ---- At start ----

    /// Reads the manifest. A single file, as Redis 6 and older write it, becomes the base in a new
    /// manifest. When there are files without a manifest, the manifest is rebuilt from their names
    /// ([LostManifest]).
    ///
    /// @throws ManifestException when it is invalid
    /// @throws IOException when it cannot be read, names a file that is missing, or is missing while it is needed
    public void find() throws IOException, ManifestException {
        if (disk.exists(manifestPath())) {
            manifest = ManifestText.parse(disk.read(manifestPath(), ManifestText.FILE_BYTES_MAX));
        } else {
            findWithoutManifest();
        }
        if (isOldStyle()) {
            adoptSingleFile();
        } else if (disk.exists(home.resolve(prefix))) {
            LOG.warn(
                    "old append-only file not loaded, because there is a newer one file={}",
                    home.resolve(prefix));
        }
        for (AofFile file : manifest.toLoad()) {
            if (!disk.exists(path(file))) {
                throw new IOException("The AOF file " + file.name() + " doesn't exist");
            }
        }
    }

    private void findWithoutManifest() throws IOException {
        AofManifest found = LostManifest.find(prefix, disk.names(directory));
        if (found == null) {
            throw new IOException(
                    directory
                            + " has files of an append-only file, but not "
                            + prefix
                            + ".manifest, which lists them. The files are left unchanged. You can: 1) Restore that file from your backup. 2) Move the"
                            + " directory away, to start without these files.");
        }
        if (!found.toLoad().isEmpty()) {
            LOG.warn(
                    "append-only file has no manifest, rebuilding it from the file names"
                            + " directory={} files={}",
                    directory,
                    found.toLoad().stream().map(AofFile::name).toList());
            manifest = found;
            unsettled = true;
        }
    }

    /// {@return whether there is a single file next to the directory, as before Redis 7, even when a crash
    /// has interrupted moving it}
    private boolean isOldStyle() {
        if (!disk.exists(home.resolve(prefix))) {
            return false;
        }
        AofFile base = manifest.base();
        return base == null
                ? manifest.increments().isEmpty() && !disk.exists(manifestPath())
                : base.name().equals(prefix)
                        && manifest.increments().isEmpty()
                        && !disk.exists(path(base));
    }

    private void adoptSingleFile() throws IOException {
        createDirectory();
        if (manifest.base() == null) {
            store(AofManifest.EMPTY.withBase(new AofFile(prefix, 1), 0));
        }
        disk.rename(home.resolve(prefix), directory.resolve(prefix));
        disk.syncDirectory(directory);
        disk.syncDirectory(home);
        LOG.info("append-only file moved into its directory file={}", prefix);
    }

    /// Moves the directory aside if it has files to load, because others are about to take their place. One that was moved aside
    /// before is deleted.
    void moveAside() throws IOException {
        if (manifest.toLoad().isEmpty()) {
            return;
        }
        // A directory that was assembled from other locations must be complete before it is moved.
        settle();
        Path kept = directory.resolveSibling(directory.getFileName() + ".old");
        for (String name : disk.names(kept)) {
            disk.delete(kept.resolve(name));
        }
        disk.rename(directory, kept);
        disk.syncDirectory(home);
        manifest = AofManifest.EMPTY;
        LOG.warn("kept an append-only file that was not loaded directory={}", kept);
    }

    private void createDirectory() throws IOException {
        disk.createDirectory(directory);
        disk.syncDirectory(home);
    }

    /// Uses a copy of a dump file as the first base. It must be a copy, because operators replace
    /// dump files in place.
    ///
    /// @param dump a valid RDB file
    public void beginWith(Path dump) throws IOException {
        createDirectory();
        AofFile base = manifest.nextBase(prefix, true);
        Path copy = directory.resolve("temp-" + prefix + ".base");
        disk.copy(dump, copy);
        disk.rename(copy, path(base));
        store(manifest.withBase(base, 0));
        LOG.info("append-only file created from the dump file={}", dump);
    }

    /// {@return size of a file in bytes}
    public long size(AofFile file) throws IOException {
        return disk.size(path(file));
    }

    /// Truncates a file, and makes that durable.
    public void truncate(AofFile file, long bytes) throws IOException {
        try (Disk.OpenFile open = disk.open(path(file), false)) {
            open.truncate(bytes);
            open.sync();
        }
    }

    /// {@return size in bytes of all files that would be loaded}
    public long totalBytes() throws IOException {
        long bytes = 0;
        for (AofFile file : manifest.toLoad()) {
            bytes += size(file);
        }
        return bytes;
    }

    /// {@return the same as [#totalBytes], but without the last increment}
    long otherBytes() throws IOException {
        AofFile last = manifest.lastIncrement();
        return totalBytes() - (last == null ? 0 : size(last));
    }

    /// {@return size of the base in bytes, 0 when there is none}
    public long baseBytes() throws IOException {
        AofFile base = manifest.base();
        return base == null ? 0 : size(base);
    }

    /// Opens the last increment to continue it. Creates an increment when there is none, and also an empty base when
    /// there is no file at all.
    ///
    /// @param emptyBase content of the empty base: an RDB file without keys, or no bytes when bases consist of commands
    Disk.OpenFile openLast(byte[] emptyBase) throws IOException {
        createDirectory();
        if (manifest.toLoad().isEmpty()) {
            AofFile base = manifest.nextBase(prefix, emptyBase.length > 0);
            writeSmall(path(base), emptyBase);
            AofManifest begun = manifest.withBase(base, 0);
            AofFile first = begun.nextIncrement(prefix);
            Disk.OpenFile file = disk.open(path(first), true);
            storeOrClose(begun.withIncrement(first), file);
            return file;
        }
        settle();
        AofFile last = manifest.lastIncrement();
        if (last == null) {
            return startIncrement();
        }
        Disk.OpenFile file = disk.open(path(last), false);
        try {
            file.sync();
        } catch (IOException failed) {
            file.close();
            throw failed;
        }
        return file;
    }

    // ---- Changes ----

    /// Creates the next increment.
    Disk.OpenFile startIncrement() throws IOException {
        settle();
        AofFile next = manifest.nextIncrement(prefix);
        Disk.OpenFile file = disk.open(path(next), true);
        storeOrClose(manifest.withIncrement(next), file);
        return file;
    }

    /// Moves a new base into place. It replaces the old one and all increments except the last `keep`.
    ///
    /// @param finished the base, complete and on disk
    /// @param rdb whether it is an RDB file
    void installBase(Path finished, boolean rdb, int keep) throws IOException {
        createDirectory();
        // Otherwise a manifest that a failed change has left could name the file that is moved now.
        settle();
        AofFile base = manifest.nextBase(prefix, rdb);
        disk.rename(finished, path(base));
        store(manifest.withBase(base, keep));
    }

    /// Creates an increment that is valid only together with its base ([#installFirst]). Needed when the append-only file is
    /// turned on while the node is running.
    Disk.OpenFile startWaiting() throws IOException {
        createDirectory();
        return disk.open(waitingIncrement(), true);
    }

    /// Moves the first base into place, and the increment that waited for it. Older files become history.
    void installFirst(Path finished, boolean rdb) throws IOException {
        settle();
        AofFile base = manifest.nextBase(prefix, rdb);
        AofManifest begun = manifest.withBase(base, 0);
        // Older files keep their numbers until they are deleted, so these numbers are not free.
        AofFile last = manifest.lastIncrement();
        long sequence = last == null ? 1 : last.sequence() + 1;
        AofFile increment = new AofFile(prefix + "." + sequence + ".incr.aof", sequence);
        disk.rename(finished, path(base));
        disk.rename(waitingIncrement(), path(increment));
        disk.syncDirectory(directory);
        store(begun.withIncrement(increment));
    }

    /// Deletes the files that the manifest lists as history.
    void deleteHistory() throws IOException {
        settle();
        if (manifest.history().isEmpty()) {
            return;
        }
        for (AofFile file : manifest.history()) {
            disk.delete(path(file));
        }
        store(manifest.withoutHistory());
    }

    /// Writes the valid manifest again when a failed change may have left another one on disk.
    void settle() throws IOException {
        if (unsettled) {
            store(manifest);
        }
    }

    private void storeOrClose(AofManifest changed, Disk.OpenFile file) throws IOException {
        try {
            store(changed);
        } catch (IOException failed) {
            file.close();
            throw failed;
        }
    }

    private void store(AofManifest changed) throws IOException {
        Path temporary = directory.resolve("temp-" + prefix + ".manifest");
        writeSmall(temporary, ManifestText.format(changed));
        unsettled = true;
        disk.rename(temporary, manifestPath());
        disk.syncDirectory(directory);
        unsettled = false;
        manifest = changed;
    }

    private void writeSmall(Path path, byte[] content) throws IOException {
        try (Disk.OpenFile file = disk.open(path, true)) {
            long at = 0;
            var buffers = new ByteBuffer[] {ByteBuffer.wrap(content)};
            while (buffers[0].hasRemaining()) {
                at += file.write(at, buffers);
            }
            file.sync();
        }
    }
}
