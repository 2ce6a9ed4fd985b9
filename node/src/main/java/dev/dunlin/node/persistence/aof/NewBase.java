// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import dev.dunlin.formats.aof.AofChecksum;
import dev.dunlin.formats.aof.AofVerifier;
import dev.dunlin.formats.aof.FileSum;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// A base that is complete and on disk, but not in place yet.
///
/// @param rdb whether it is an RDB file, not commands
/// @param empty whether it has no keys
public record NewBase(Path file, boolean rdb, boolean empty, FileSum sum) {
    /// Reads a whole file for its checksum.
    public static FileSum sumOf(Path file) throws IOException {
        var checksum = new AofChecksum();
        var block = new byte[AofVerifier.BLOCK_BYTES];
        try (InputStream input = Files.newInputStream(file)) {
            for (int count = input.read(block); count >= 0; count = input.read(block)) {
                checksum.update(block, 0, count);
            }
        }
        return checksum.sum();
    }
}
