// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.backup.store.Store;
import dev.dunlin.base.Digests;
import java.io.IOException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/// Writes backups whose checksums are right, without a cluster.
public final class TestBackups {
    public static final long OF_A_USER = Manifest.NO_ARCHIVE;

    private TestBackups() {}

    /// {@return its name}
    public static String write(Store store, long timeMs, long archiveSegment) throws IOException {
        String folder = Catalog.folderAt(Instant.ofEpochMilli(timeMs), false);
        var shard = new Manifest.ShardFile("shard-0.rdb", "0-16383", "a:1", 0, Map.of());
        byte[] manifest =
                new Manifest(Manifest.FORMAT, "", "", 1, List.of(shard), archiveSegment, 0)
                        .toBytes();
        byte[] data = folder.getBytes(UTF_8);
        store.put(folder + StoredBackup.MANIFEST, manifest);
        store.put(folder + shard.file(), data);
        store.put(
                folder + StoredBackup.SUMS,
                (line(StoredBackup.MANIFEST, manifest) + line(shard.file(), data)).getBytes(UTF_8));
        return folder.replace("/", "");
    }

    private static String line(String file, byte[] content) {
        return HexFormat.of().formatHex(Digests.sha256().digest(content)) + "  " + file + "\n";
    }
}
