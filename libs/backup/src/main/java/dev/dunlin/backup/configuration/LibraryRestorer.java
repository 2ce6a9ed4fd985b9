// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.configuration;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.StoredConfiguration;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Gives the primaries their stored function libraries back, after a restore or an import has deleted or replaced them.
///
/// The stored version wins, as it does when a node restarts.
///
/// Thread: the caller's.
public final class LibraryRestorer {
    private LibraryRestorer() {}

    public static void reload(Servers servers, List<Shard> shards, Progress progress)
            throws IOException {
        Optional<StoredConfiguration> stored = new ServerConfiguration(servers, shards).stored();
        if (stored.isEmpty()) {
            progress.note(
                    Advice.of(
                            "warning: the target's stored configuration cannot be read (it takes +storedconfig|get). If it has function libraries, they may be deleted or replaced now: run ",
                            clusterctl("config sync")));
            return;
        }
        for (var item : stored.get().values().entrySet()) {
            if (item.getKey().kind() == ConfigItem.Kind.LIBRARY) {
                reload(servers, shards, item.getKey().name(), item.getValue())
                        .ifPresent(progress::note);
            }
        }
    }

    /// {@return what the user must know; empty if all primaries had the library}
    private static Optional<Advice> reload(
            Servers servers, List<Shard> shards, String name, String code) throws IOException {
        String note = null;
        for (Shard shard : shards) {
            Object found =
                    servers.ask(
                            shard.address(),
                            link ->
                                    link.attempt(
                                            "FUNCTION", "LIST", "LIBRARYNAME", name, "WITHCODE"));
            if (found instanceof List<?> libraries
                    && libraries.stream()
                            .anyMatch(each ->
                                    each instanceof List<?> fields && fields.contains(code))) {
                continue;
            }
            if (servers.ask(
                            shard.address(),
                            link ->
                                    link.attempt(
                                            "FUNCTION",
                                            "LOAD",
                                            "REPLACE",
                                            code.getBytes(ISO_8859_1)))
                    instanceof Link.Refusal(String why)) {
                return Optional.of(
                        Advice.of(
                                "warning: %s refuses the stored function library %s: %s. Remove the cause, then run "
                                        .formatted(shard.address(), name, why),
                                clusterctl("config sync")));
            }
            note =
                    "the stored function library "
                            + name
                            + " is kept: the data has another version of it, or none";
        }
        return Optional.ofNullable(note).map(Advice::of);
    }
}
