// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static java.util.Objects.requireNonNullElse;

import dev.dunlin.formats.aof.AofManifest;
import dev.dunlin.formats.aof.AofManifest.AofFile;
import dev.dunlin.formats.aof.ByteRange;
import dev.dunlin.formats.aof.FileSum;
import dev.dunlin.formats.aof.ManifestException;
import dev.dunlin.formats.aof.ManifestText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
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
    private final AofDirectory own;
    private final FileKeeper keeper;

    /// Why the files must be set aside before any of them is replaced, or null.
    private @Nullable String reasonToKeep;

    private AofManifest manifest = AofManifest.EMPTY;

    /// Whether the manifest on disk may differ from ours, because a change has failed or it was missing.
    private boolean unsettled;

    private boolean foreignManifest;

    /// Whether the increment that is being written waits for its first base, so that the manifest does not name it.
    private boolean isWaiting;

    /// @param home the node's directory (`dir`)
    /// @param directoryName `appenddirname`
    /// @param prefix `appendfilename`
    public AofFiles(Disk disk, Path home, String directoryName, String prefix, FileKeeper keeper) {
        this.disk = disk;
        this.keeper = keeper;
        this.home = home;
        this.directory = home.resolve(directoryName);
        this.prefix = prefix;
        this.own = new AofDirectory(disk, directory, prefix);
    }

    public AofManifest manifest() {
        return manifest;
    }

    public Path path(AofFile file) {
        return directory.resolve(file.name());
    }

    public Path manifestPath() {
        return directory.resolve(prefix + ".manifest");
    }

    private Path waitingIncrement() {
        return directory.resolve("temp-" + prefix + ".incr");
    }

    SyncedMark syncedMark() {
        return new SyncedMark(own);
    }

    /// Records how many bytes of the last increment are on disk.
    ///
    /// @return whether that has changed the mark
    boolean recordSynced(SyncedMark mark, long bytes) throws IOException {
        AofFile last = manifest.lastIncrement();
        return !isWaiting
                && last != null
                && mark.write(new SyncedMark.Place(last.sequence(), bytes));
    }

    // ---- At start ----

    /// Reads the manifest. A single file, as Redis 6 and older write it, becomes the base in a new
    /// manifest. When there are files without a manifest, the manifest is rebuilt from their names
    /// ([LostManifest]).
    ///
    /// @throws DamagedFileException when it is invalid, names a file that is missing, or is missing while it is needed
    public void find() throws IOException {
        own.adoptMarks();
        if (disk.exists(manifestPath())) {
            readManifest();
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
                throw new DamagedFileException("The AOF file " + file.name() + " doesn't exist");
            }
        }
    }

    private void readManifest() throws IOException {
        try {
            byte[] text = disk.read(manifestPath(), ManifestText.FILE_BYTES_MAX);
            manifest = ManifestText.parse(text);
            foreignManifest = ManifestText.isForeign(text);
            // The background check compares the file with this form.
            unsettled = !Arrays.equals(text, ManifestText.format(manifest));
        } catch (ManifestException e) {
            throw new DamagedFileException("manifest: " + e.brief() + ": " + manifestPath());
        }
    }

    /// Makes sure that a member of an in-sync set has every byte that it had synced. Other nodes have promised nothing.
    ///
    /// @param validBytes how much of `file` is complete
    /// @throws DamagedFileException when bytes are missing
    public void requireSynced(AofFile file, long validBytes) throws IOException {
        IncarnationFile incarnation = new IncarnationFile(own);
        SyncedMark.Place synced = incarnation.exists() ? syncedMark().read() : null;
        AofFile last = manifest.lastIncrement();
        if (synced == null) {
            return;
        }
        String problem;
        if (last == null || last.sequence() < synced.sequence()) {
            problem = "increment " + synced.sequence() + " is missing in " + directory;
        } else if (file.equals(last)
                && last.sequence() == synced.sequence()
                && validBytes < synced.bytes()) {
            problem = path(file) + " ends at byte " + validBytes;
        } else {
            return;
        }
        throw new DamagedFileException(
                problem
                        + ", but this member of an in-sync set had synced "
                        + synced.bytes()
                        + " bytes of it. To start without them, delete "
                        + incarnation.path());
    }

    /// Notes the size and checksum of a file that was loaded. The manifest gets them when the files are opened for writing.
    public void noteSum(AofFile file, FileSum sum) {
        AofFile last = manifest.lastIncrement();
        boolean continued = last != null && last.name().equals(file.name());
        AofManifest changed = manifest.withSum(file, continued ? null : sum);
        unsettled |= !changed.equals(manifest);
        manifest = changed;
    }

    /// Same for [AofFile#redisBytes].
    public void noteRedisBytes(AofFile file, ByteRange bytes) {
        AofManifest changed = manifest.withRedisBytes(file, bytes);
        unsettled |= !changed.equals(manifest);
        manifest = changed;
    }

    /// {@return whether another server was the last to use the files that were found}
    boolean hadForeignManifest() {
        return foreignManifest;
    }

    private void findWithoutManifest() throws IOException {
        AofManifest found = LostManifest.find(prefix, disk.names(directory));
        if (found == null) {
            throw new DamagedFileException(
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

    /// Moves the files aside if there are any to load, because others are about to take their place.
    void moveAside() throws IOException {
        if (manifest.toLoad().isEmpty()) {
            return;
        }
        // A directory that was assembled from other locations must be complete before it is moved.
        settle();
        own.moveAside(keeper, FileKeeper.NOT_LOADED);
        manifest = AofManifest.EMPTY;
    }

    /// Same as [#moveAside], for files that are damaged.
    void moveDamagedAside() throws IOException {
        if (!own.isEmpty()) {
            own.moveAside(keeper, FileKeeper.DAMAGED);
        }
        manifest = AofManifest.EMPTY;
        unsettled = false;
    }

    /// Keeps damaged files that are still in use. Somebody may have edited them, so that they have keys which are no longer in memory.
    void keepDamaged() throws IOException {
        reasonToKeep = FileKeeper.DAMAGED;
        keepIfDue();
    }

    /// The load has found a confirmed edit. The files are set aside when they are opened, because a full sync may replace them at any time.
    public void noteEdit() {
        reasonToKeep = FileKeeper.EDITED;
    }

    /// The load has left out writes that failed. The files are set aside when they are opened, because a rewrite removes those writes.
    public void noteFailedWrites() {
        reasonToKeep = requireNonNullElse(reasonToKeep, FileKeeper.DAMAGED);
    }

    /// Keeps the files if the increment that is being written does not have the size that was written.
    void keepIfEdited(FileSum written) throws IOException {
        AofFile last = manifest.lastIncrement();
        if (reasonToKeep == null
                && !isWaiting
                && last != null
                && disk.exists(path(last))
                && size(last) != written.bytes()) {
            // Nobody has confirmed this edit.
            reasonToKeep = FileKeeper.DAMAGED;
        }
        keepIfDue();
    }

    /// Sets the files aside if that is due, or has failed before.
    public void keepIfDue() throws IOException {
        keepIfDue(null);
    }

    private void keepIfDue(@Nullable Path continued) throws IOException {
        if (reasonToKeep != null && !own.ownNames().isEmpty()) {
            keeper.link(reasonToKeep, own.ownFiles(), continued);
        }
        reasonToKeep = null;
    }

    /// Files with failed writes may be continued without a copy, because nothing replaces them before one is made. An edit may not:
    /// the next start would not see it any more.
    private void keepLoaded(@Nullable Path continued) throws IOException {
        try {
            keepIfDue(continued);
        } catch (IOException e) {
            if (FileKeeper.EDITED.equals(reasonToKeep)) {
                throw e;
            }
            LOG.warn(
                    "the append-only file is not rewritten until it has been set aside reason=\"{}\"",
                    e.getMessage());
        }
    }

    private void createDirectory() throws IOException {
        disk.createDirectory(directory);
        disk.syncDirectory(home);
    }

    /// Uses a copy of a dump file as the first base, in place of any files that have never had a write. It must be a copy, because
    /// operators replace dump files in place.
    ///
    /// @param dump a valid RDB file
    public void beginWith(Path dump, FileSum sum) throws IOException {
        createDirectory();
        Path copy = directory.resolve("temp-" + prefix + ".base");
        disk.copy(dump, copy);
        deleteUnwritten();
        AofFile base = manifest.nextBase(prefix, true).withSum(sum);
        disk.rename(copy, path(base));
        store(manifest.withBase(base, 0));
        LOG.info("append-only file created from the dump file={}", dump);
    }

    /// After a crash in between, [LostManifest] lists the rest, which has had no write either.
    private void deleteUnwritten() throws IOException {
        List<Path> all = new ArrayList<>(own.marks());
        all.add(manifestPath());
        manifest.toLoad().reversed().forEach(file -> all.add(path(file)));
        for (Path file : all) {
            if (disk.exists(file)) {
                disk.delete(file);
                disk.syncDirectory(directory);
            }
        }
        manifest = AofManifest.EMPTY;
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

    /// {@return what the manifest and the files that it names must contain}
    ///
    /// @param written the size and checksum of the increment that is being written
    List<ExpectedFile> expected(FileSum written) {
        List<ExpectedFile> all = new ArrayList<>();
        all.add(new ExpectedFile(manifestPath(), FileSum.of(ManifestText.format(manifest))));
        for (AofFile file : manifest.toLoad()) {
            all.add(new ExpectedFile(path(file), requireNonNullElse(file.sum(), written)));
        }
        return all;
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
            AofFile base =
                    manifest.nextBase(prefix, emptyBase.length > 0).withSum(FileSum.of(emptyBase));
            writeSmall(path(base), emptyBase);
            AofManifest begun = manifest.withBase(base, 0);
            AofFile first = begun.nextIncrement(prefix);
            Disk.OpenFile file = disk.open(path(first), true);
            storeOrClose(begun.withIncrement(first), file);
            return file;
        }
        settle();
        AofFile last = manifest.lastIncrement();
        keepLoaded(last == null ? null : path(last));
        if (last == null) {
            return startIncrement(manifest);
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
    ///
    /// @param ended the size and checksum of the increment so far
    Disk.OpenFile startIncrement(FileSum ended) throws IOException {
        keepIfEdited(ended);
        AofFile last = manifest.lastIncrement();
        return startIncrement(last == null ? manifest : manifest.withSum(last, ended));
    }

    private Disk.OpenFile startIncrement(AofManifest before) throws IOException {
        // A rewrite also repairs a directory that was deleted.
        createDirectory();
        settle();
        AofFile next = before.nextIncrement(prefix);
        Disk.OpenFile file = disk.open(path(next), true);
        storeOrClose(before.withIncrement(next), file);
        return file;
    }

    /// Moves a new base into place. It replaces the old one and all increments except the last `keep`.
    void installBase(NewBase finished, int keep) throws IOException {
        createDirectory();
        // Otherwise a manifest that a failed change has left could name the file that is moved now.
        settle();
        AofFile base = nextBase(finished);
        disk.rename(finished.file(), path(base));
        store(manifest.withBase(base, keep));
    }

    private AofFile nextBase(NewBase finished) {
        AofFile next = manifest.nextBase(prefix, finished.rdb());
        if (finished.empty() && next.sequence() == 1) {
            // An empty first base lets a start load the dump, whose keys may have been deleted.
            next = manifest.withBase(next, 0).nextBase(prefix, finished.rdb());
        }
        return next.withSum(finished.sum());
    }

    /// Creates an increment that is valid only together with its base ([#installFirst]). Needed when the append-only file is
    /// turned on while the node is running.
    Disk.OpenFile startWaiting() throws IOException {
        createDirectory();
        isWaiting = true;
        return disk.open(waitingIncrement(), true);
    }

    /// Moves the first base into place, and the increment that waited for it. Older files become history.
    void installFirst(NewBase finished) throws IOException {
        settle();
        AofFile base = nextBase(finished);
        AofManifest begun = manifest.withBase(base, 0);
        // Older files keep their numbers until they are deleted, so these numbers are not free.
        AofFile last = manifest.lastIncrement();
        long sequence = last == null ? 1 : last.sequence() + 1;
        AofFile increment = new AofFile(prefix + "." + sequence + ".incr.aof", sequence);
        disk.rename(finished.file(), path(base));
        disk.rename(waitingIncrement(), path(increment));
        disk.syncDirectory(directory);
        store(begun.withIncrement(increment));
        isWaiting = false;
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
