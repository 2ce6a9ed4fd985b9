// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static java.util.Objects.requireNonNull;

import dev.dunlin.formats.aof.AofChecksum;
import dev.dunlin.formats.aof.AofManifest.AofFile;
import dev.dunlin.formats.aof.AofVerifier;
import dev.dunlin.formats.aof.ByteRange;
import dev.dunlin.formats.aof.FileSum;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Verifies the checksums of an append-only file before it is loaded, and continues them afterwards.
///
/// Files of Redis and of earlier releases have none. They get checksums once they have been loaded.
///
/// Thread: the one that loads the files.
public final class LoadChecksums {
    private final AofFiles files;
    private final Map<String, AofChecksum> byName = new HashMap<>();
    private final Map<String, ByteRange> appendedByRedis = new HashMap<>();
    private boolean found;

    public LoadChecksums(AofFiles files) {
        this.files = files;
    }

    /// Reads all files, and changes nothing.
    ///
    /// @throws DamagedFileException when a checksum does not match, or the disk cannot read a part of a file
    public void verifyAll() throws IOException {
        for (AofFile file : files.manifest().toLoad()) {
            byName.put(file.name(), verify(file, file.sum()));
        }
    }

    /// {@return whether no file has a checksum} A node adds them before it appends its own commands.
    public boolean areForeign() {
        return !found;
    }

    /// {@return whether the files have writes of another server that no node has loaded yet}
    public boolean haveForeignWrites() {
        return areForeign()
                || appendedByRedis.values().stream().anyMatch(range -> !range.isEmpty());
    }

    /// {@return the part of a file whose JSON commands have the rules of Redis (ADR 80)}
    public ByteRange redisBytes(AofFile file) {
        // The last clients have then seen the results of Redis for all commands.
        return areForeign() || files.hadForeignManifest()
                ? new ByteRange(0, checksumOf(file).bytes())
                : file.redisBytes().span(requireNonNull(appendedByRedis.get(file.name())));
    }

    private AofChecksum verify(AofFile file, @Nullable FileSum expected) throws IOException {
        Path path = files.path(file);
        try (FileChannel channel = FileChannel.open(path)) {
            try {
                var verifier = new AofVerifier(channel, channel.size(), expected);
                while (verifier.next()) {}
                found |= expected != null || verifier.hasMatched();
                appendedByRedis.put(file.name(), verifier.appendedByRedis());
                return verifier.checksum();
            } catch (IOException e) {
                throw new DamagedFileException(
                        "the append only file "
                                + path
                                + " is damaged: "
                                + e.getMessage()
                                + ". "
                                + advice(expected == null));
            }
        }
    }

    /// @param continued whether the file is the last increment, which can be cut off
    private String advice(boolean continued) {
        String fix =
                " Or make a copy, and run dunlin-node check-aof --fix "
                        + files.manifestPath()
                        + " to load only the writes before the damage.";
        return "Restore a backup."
                + (continued ? fix : "")
                + " If you have edited the file on purpose, confirm that with dunlin-node check-aof --accept-edit "
                + files.manifestPath();
    }

    /// Passes the checksums of the loaded files on to the manifest.
    ///
    /// @return that of the last increment, or a new one if there is no increment
    public AofChecksum adopt() throws IOException {
        for (AofFile file : files.manifest().toLoad()) {
            if (checksumOf(file).bytes() != files.size(file)) {
                // The load has cut off an incomplete end.
                byName.put(file.name(), verify(file, null));
            }
            files.noteSum(file, checksumOf(file).sum());
        }
        AofFile last = files.manifest().lastIncrement();
        return last == null ? new AofChecksum() : checksumOf(last);
    }

    private AofChecksum checksumOf(AofFile file) {
        return requireNonNull(byName.get(file.name()));
    }
}
