// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/// One node's part of an `appenddirname`. Nodes may share that directory if each has its own `appendfilename`, so a node touches only files
/// with its own names.
///
/// Thread: the one that owns the files. Every method may wait for the disk.
///
/// @param prefix `appendfilename`
public record AofDirectory(Disk disk, Path path, String prefix) {
    private static final String DEFAULT_PREFIX = "appendonly.aof";
    private static final List<String> MARKS = List.of(SyncedMark.NAME, IncarnationFile.NAME);
    private static final String ENDINGS =
            "\\.(?:manifest|incr|base|\\d+\\.(?:base\\.(?:rdb|aof)|incr\\.aof))";
    private static final Pattern ENDING = Pattern.compile(ENDINGS + "$");

    /// {@return the part to which a base, an increment or a manifest belongs}
    public static AofDirectory ofFile(Disk disk, Path file) {
        return new AofDirectory(
                disk,
                Objects.requireNonNull(file.toAbsolutePath().getParent()),
                ENDING.matcher(String.valueOf(file.getFileName())).replaceFirst(""));
    }

    /// {@return the file of a mark of lossless mode}
    Path mark(String name) {
        return path.resolve(prefix.equals(DEFAULT_PREFIX) ? name : prefix + "." + name);
    }

    /// Renames the marks of earlier releases, which never had a prefix. In a shared directory they may be another node's, and are ignored.
    public void adoptMarks() throws IOException {
        for (String name : MARKS) {
            Path unnamed = path.resolve(name);
            if (!unnamed.equals(mark(name)) && disk.exists(unnamed) && !isShared()) {
                disk.rename(unnamed, mark(name));
                disk.syncDirectory(path);
            }
        }
    }

    /// {@return this node's files, without its marks} The manifest comes last.
    List<String> ownNames() throws IOException {
        return disk.names(path).stream()
                .filter(this::isOwn)
                .sorted(Comparator.comparing(name -> name.endsWith(".manifest")))
                .toList();
    }

    boolean isEmpty() throws IOException {
        return ownNames().isEmpty() && MARKS.stream().map(this::mark).noneMatch(disk::exists);
    }

    private boolean isOwn(String name) {
        return name.equals(prefix) || name.matches("(?:temp-)?" + Pattern.quote(prefix) + ENDINGS);
    }

    private boolean isShared() throws IOException {
        return disk.names(path).stream()
                .anyMatch(name -> ENDING.matcher(name).find() && !isOwn(name));
    }

    /// Moves this node's files to a directory beside this one. {@return that directory}
    Path moveAside(String suffix) throws IOException {
        boolean shared = isShared();
        Path kept = emptySibling(suffix, shared);
        if (shared) {
            moveOneByOne(kept);
        } else {
            disk.rename(path, kept);
            syncParent();
        }
        return kept;
    }

    /// After a crash in between, the manifest names a missing file. So the rest is never taken for all data.
    private void moveOneByOne(Path kept) throws IOException {
        disk.createDirectory(kept);
        syncParent();
        for (String name : MARKS) {
            if (disk.exists(mark(name))) {
                disk.rename(mark(name), kept.resolve(path.relativize(mark(name))));
            }
        }
        for (String name : ownNames()) {
            disk.rename(path.resolve(name), kept.resolve(name));
        }
        disk.syncDirectory(kept);
        disk.syncDirectory(path);
    }

    /// Same as [#moveAside], for files that stay in use until a rewrite deletes them.
    Path linkAside(String suffix) throws IOException {
        Path kept = emptySibling(suffix, isShared());
        disk.createDirectory(kept);
        for (String name : ownNames()) {
            disk.link(path.resolve(name), kept.resolve(name));
        }
        disk.syncDirectory(kept);
        syncParent();
        return kept;
    }

    /// Deletes what was kept under this suffix before, which bounds the disk space.
    private Path emptySibling(String suffix, boolean shared) throws IOException {
        Path kept = path.resolveSibling(path.getFileName() + suffix + (shared ? "-" + prefix : ""));
        for (String name : disk.names(kept)) {
            disk.delete(kept.resolve(name));
        }
        return kept;
    }

    private void syncParent() throws IOException {
        disk.syncDirectory(Objects.requireNonNull(path.toAbsolutePath().getParent()));
    }
}
