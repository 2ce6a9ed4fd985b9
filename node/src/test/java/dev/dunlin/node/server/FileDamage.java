// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// What a disk or a person can do to a file.
public enum FileDamage {
    FLIPPED_BIT,
    TRUNCATED,
    ZEROED_BLOCK,
    MISSING;

    /// Damages a file that is not empty. {@return the offset of the damage}
    public long applyTo(Path file, RandomGenerator random) throws IOException {
        if (this == MISSING) {
            Files.delete(file);
            return 0;
        }
        try (var open = new RandomAccessFile(file.toFile(), "rw")) {
            long bytes = open.length();
            // Damage near the end is the hardest to tell from an interrupted write.
            long at =
                    bytes
                            - 1
                            - random.nextLong(random.nextBoolean() ? bytes : Math.min(bytes, 200));
            if (this == TRUNCATED) {
                open.setLength(at);
            } else if (this == FLIPPED_BIT) {
                open.seek(at);
                int before = open.read();
                open.seek(at);
                open.write(before ^ (1 << random.nextInt(8)));
            } else {
                int block = 16 << random.nextInt(9);
                at -= at % block;
                open.seek(at);
                open.write(new byte[(int) Math.min(block, bytes - at)]);
            }
            return at;
        }
    }

    /// {@return the files below `directory` that are not empty, in order} A running node may rename a file meanwhile, which would
    /// end [Files#walk].
    public static List<Path> filesIn(Path directory) throws IOException {
        var files = new ArrayList<Path>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                if (Files.isDirectory(entry)) {
                    files.addAll(filesIn(entry));
                } else if (entry.toFile().length() > 0) {
                    files.add(entry);
                }
            }
        }
        return files.stream().sorted().toList();
    }

    /// {@return the content of those files}
    public static Map<Path, byte[]> contents(Path directory) throws IOException {
        Map<Path, byte[]> contents = new TreeMap<>();
        for (Path file : filesIn(directory)) {
            contents.put(file, Files.readAllBytes(file));
        }
        return contents;
    }
}
