// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.HarnessException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// One damage to one file of a node. The file is chosen from a listing of the directory, so a new kind of file needs no change here.
///
/// @param dir the node's directory
/// @param file relative to `dir`
/// @param place where the damage is, as a part of the size that the file has when it is applied
/// @param bit the bit to flip, from 0 to 7
record FileDamage(Path dir, Path file, Kind kind, double place, int bit) {
    private static final int BLOCK_BYTES = 4096;

    /// The increments have the latest writes, so they get this share before all files get theirs.
    private static final double INCREMENT_PROBABILITY = 0.4;

    enum Kind {
        FLIPPED_BIT,
        TRUNCATED,
        ZEROED_BLOCK,
        MISSING
    }

    static FileDamage choose(Path dir, SplittableRandom random) {
        List<Path> all = list(dir);
        List<Path> increments = all.stream().filter(FileDamage::isIncrement).toList();
        List<Path> files =
                random.nextDouble() < INCREMENT_PROBABILITY && !increments.isEmpty()
                        ? increments
                        : all;
        NotInjectedException.require(!files.isEmpty(), dir + " has no files");
        Path file = files.get((int) (random.nextDouble() * files.size()));
        Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
        boolean isEmpty = dir.resolve(file).toFile().length() == 0;
        return new FileDamage(
                dir, file, isEmpty ? Kind.MISSING : kind, random.nextDouble(), random.nextInt(8));
    }

    /// {@return the loss of the last writes, which is the damage that looks most like an interrupted write}
    static FileDamage chooseTail(Path dir, SplittableRandom random) {
        return list(dir).stream()
                .filter(FileDamage::isIncrement)
                .max(Comparator.comparingLong(file -> dir.resolve(file).toFile().lastModified()))
                .map(file ->
                        new FileDamage(dir, file, Kind.TRUNCATED, random.nextDouble(0.8, 0.98), 0))
                .orElseThrow(() -> new NotInjectedException(dir + " has no increment"));
    }

    private static boolean isIncrement(Path file) {
        return file.toString().endsWith(".incr.aof");
    }

    boolean deletes(String name) {
        return kind == Kind.MISSING && file.endsWith(name);
    }

    /// {@return a damage that leaves the same file empty}
    FileDamage emptying() {
        return new FileDamage(dir, file, Kind.TRUNCATED, 0, bit);
    }

    /// Damages the file and syncs the damage, so that a power cut does not undo it.
    ///
    /// @return false if nothing has changed: the file is gone or empty, or the block had only zeros
    boolean apply() {
        Path path = dir.resolve(file);
        try {
            if (kind == Kind.MISSING) {
                Files.delete(path);
                try (FileChannel parent = FileChannel.open(path.resolveSibling("."))) {
                    parent.force(true);
                }
                return true;
            }
            try (FileChannel channel =
                    FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                boolean changed = channel.size() > 0 && change(channel);
                channel.force(true);
                return changed;
            }
        } catch (NoSuchFileException _) {
            return false;
        } catch (IOException e) {
            throw new HarnessException("cannot damage " + path + ": " + e, e);
        }
    }

    private boolean change(FileChannel channel) throws IOException {
        long offset = (long) (place * channel.size());
        if (kind == Kind.TRUNCATED) {
            channel.truncate(offset);
            return true;
        }
        boolean flips = kind == Kind.FLIPPED_BIT;
        long start = flips ? offset : offset - offset % BLOCK_BYTES;
        ByteBuffer before = ByteBuffer.allocate(flips ? 1 : BLOCK_BYTES);
        if (channel.read(before, start) <= 0) {
            return false;
        }
        ByteBuffer after = ByteBuffer.allocate(before.flip().remaining());
        if (flips) {
            after.put(0, (byte) (before.get(0) ^ (1 << bit)));
        }
        boolean differs = !after.equals(before);
        channel.write(after, start);
        return differs;
    }

    /// {@return the relative paths of all files, sorted} It fails if the node renames one meanwhile.
    ///
    /// Damaged files that the node has set aside are left out, because it never reads them again.
    private static List<Path> list(Path dir) {
        try (Stream<Path> paths = Files.walk(dir)) {
            return paths.filter(Files::isRegularFile)
                    .map(dir::relativize)
                    .filter(file -> !file.toString().contains(".damaged"))
                    .filter(file -> !file.toString().startsWith("set-aside"))
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            throw new NotInjectedException("cannot list " + dir + ": " + e);
        }
    }

    @Override
    public String toString() {
        String where = String.format(Locale.ROOT, " at %.1f %%", 100 * place);
        return switch (kind) {
            case FLIPPED_BIT -> file + " has bit " + bit + " of a byte flipped" + where;
            case TRUNCATED -> file + " is truncated" + where;
            case ZEROED_BLOCK -> file + " has a zeroed block" + where;
            case MISSING -> file + " is missing";
        };
    }
}
