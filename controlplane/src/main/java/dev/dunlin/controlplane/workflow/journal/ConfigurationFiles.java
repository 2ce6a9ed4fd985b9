// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.Digests;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.controlplane.workflow.plan.PlanCache;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// Versions of the stored configuration, one file each, named by the digest of its content. Steps refer to them by digest, so that
/// no password hash is in a journal or a plan.
///
/// Thread: any.
public final class ConfigurationFiles {
    /// How many files are kept besides those that the history needs: three for each plan that may still be started.
    private static final int UNUSED_MAX = 3 * PlanCache.PLANS_MAX;

    private static final String SUFFIX = ".configuration";

    private final Path directory;

    ConfigurationFiles(Path directory) {
        this.directory = directory;
    }

    /// Writes a version. {@return its digest}
    public synchronized String keep(StoredConfiguration configuration) throws IOException {
        String digest = digest(configuration);
        AtomicFile.replace(
                directory.resolve(digest + SUFFIX), configuration.text().getBytes(ISO_8859_1));
        return digest;
    }

    public static String digest(StoredConfiguration configuration) {
        return Digests.shortHex(configuration.text().getBytes(ISO_8859_1));
    }

    public synchronized StoredConfiguration read(String digest) throws IOException {
        Path file = directory.resolve(digest + SUFFIX);
        byte[] bytes = Files.readAllBytes(file);
        if (!Digests.shortHex(bytes).equals(digest)) {
            throw new IOException(file + " is damaged");
        }
        return StoredConfiguration.parse(new String(bytes, ISO_8859_1));
    }

    /// Deletes the oldest files whose digests are not `needed`.
    public synchronized void prune(Set<String> needed) throws IOException {
        var unused = new HashMap<Path, Long>();
        try (var files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path file : files) {
                if (!needed.contains(String.valueOf(file.getFileName()).replace(SUFFIX, ""))) {
                    unused.put(file, Files.getLastModifiedTime(file).toMillis());
                }
            }
        }
        for (var file :
                unused.entrySet().stream()
                        .sorted(Map.Entry.<Path, Long>comparingByValue().reversed())
                        .skip(UNUSED_MAX)
                        .toList()) {
            Files.delete(file.getKey());
        }
    }
}
