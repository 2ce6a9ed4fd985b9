// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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

    public boolean isEmpty() throws IOException {
        return ownNames().isEmpty() && marks().isEmpty();
    }

    private boolean isOwn(String name) {
        return name.equals(prefix) || name.matches("(?:temp-)?" + Pattern.quote(prefix) + ENDINGS);
    }

    private boolean isShared() throws IOException {
        return disk.names(path).stream()
                .anyMatch(name -> ENDING.matcher(name).find() && !isOwn(name));
    }

    /// {@return the paths of [#ownNames]}
    public List<Path> ownFiles() throws IOException {
        return ownNames().stream().map(path::resolve).toList();
    }

    /// {@return the marks that exist}
    List<Path> marks() {
        return MARKS.stream().map(this::mark).filter(disk::exists).toList();
    }

    /// {@return the marks that exist, and then the other files of this node}
    private List<Path> allOwnFiles() throws IOException {
        return Stream.concat(marks().stream(), ownFiles().stream()).toList();
    }

    /// Sets this node's files aside, so that none is left here.
    public void moveAside(FileKeeper keeper, String reason) throws IOException {
        List<Path> own = allOwnFiles();
        if (own.size() == disk.names(path).size() && !Files.isSymbolicLink(path)) {
            keeper.move(reason, path);
        } else {
            keeper.link(reason, own, null);
            deleteOwn();
        }
    }

    /// After a crash in between, the manifest names a missing file. So the rest is never taken for all data.
    public void deleteOwn() throws IOException {
        for (Path file : allOwnFiles()) {
            disk.delete(file);
        }
        disk.syncDirectory(path);
    }
}
