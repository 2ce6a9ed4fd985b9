// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.aof.AofFormatException;
import dev.dunlin.formats.aof.AofManifest.AofFile;
import dev.dunlin.formats.aof.AofReader;
import dev.dunlin.formats.aof.CommandBlock;
import dev.dunlin.node.persistence.aof.AofFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/// Recognizes an append-only file that has never had a write, as a first start with `appendonly yes` leaves it. A dump beside it is loaded.
///
/// An empty base alone does not show that, because a rewrite after a FLUSHALL leaves one too. But that base never has the number 1.
///
/// Thread: the one that loads the files.
final class UnwrittenAof {
    private UnwrittenAof() {}

    /// {@return whether there are no files, or only an empty first base and increments without a write}
    static boolean matches(AofFiles files) throws IOException {
        if (files.manifest().toLoad().isEmpty()) {
            return true;
        }
        AofFile base = files.manifest().base();
        // The single file of Redis 6 has the number 1 however often it was rewritten.
        if (base == null || !base.name().matches(".*\\.1\\.base\\.(rdb|aof)")) {
            return false;
        }
        for (AofFile file : files.manifest().toLoad()) {
            Path path = files.path(file);
            if (file.name().endsWith(".rdb") ? !DataSetCheck.isEmpty(path) : hasWrites(path)) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasWrites(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            var reader =
                    AofReader.splittingTransactions(channel, 0, channel.size(), (_, _) -> true);
            try {
                for (CommandBlock block = reader.next(); block != null; block = reader.next()) {
                    if (hasWrites(block)) {
                        return true;
                    }
                }
                return reader.isCutOff();
            } catch (AofFormatException _) {
                // The load reports it.
                return true;
            } finally {
                reader.drop();
            }
        }
    }

    private static boolean hasWrites(CommandBlock block) {
        try {
            while (block.nextCommand()) {
                if (!new String(block.copy(0), ISO_8859_1).equalsIgnoreCase("SELECT")) {
                    return true;
                }
            }
            return false;
        } finally {
            block.release();
        }
    }
}
