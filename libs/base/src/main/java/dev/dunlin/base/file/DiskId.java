// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.file;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.base.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Names a file system, so that two programs can find out whether they write to the same one, also from different containers.
public final class DiskId {
    /// The field of INFO for the file system of a node's `dir`.
    public static final String FIELD = "dir_disk_id";

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private DiskId() {}

    /// {@return an id that holds until the machine restarts; empty if it is not known, as outside Linux} It may wait for the disk.
    public static String of(Path existing) {
        try (var boot = Files.newInputStream(BOOT_ID)) {
            String machine = new String(boot.readAllBytes(), US_ASCII);
            return Digests.shortHex(
                    (machine + Files.getAttribute(existing, "unix:dev")).getBytes(US_ASCII));
        } catch (IOException | UnsupportedOperationException _) {
            return "";
        }
    }
}
