// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.configuration;

import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.config.BackupItems;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.StoredConfiguration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Reads the settings and users of the primaries. A server may refuse any of these commands.
///
/// Thread: the caller's.
public final class ServerConfiguration {
    private final Servers servers;
    private final List<Shard> shards;

    /// The first refusal of each command.
    private final Map<String, String> refusals = new TreeMap<>();

    ServerConfiguration(Servers servers, List<Shard> shards) {
        this.servers = servers;
        this.shards = shards;
    }

    /// {@return what a backup holds; empty if the servers show nothing} It warns of everything that it cannot read.
    ///
    /// @param refused gets each reason for that
    public static Optional<StoredConfiguration> forBackup(
            Servers servers, List<Shard> shards, Consumer<String> refused, Progress progress)
            throws IOException {
        var reader = new ServerConfiguration(servers, shards);
        StoredConfiguration stored = reader.stored().orElse(StoredConfiguration.EMPTY);
        var primaries = new ArrayList<Map<ConfigItem, String>>();
        for (Shard shard : shards) {
            primaries.add(reader.live(shard));
        }
        StoredConfiguration saved =
                BackupItems.of(stored, primaries, text -> progress.note("warning: " + text));
        reader.refusals.values().forEach(refused);
        if (!reader.refusals.isEmpty()) {
            progress.note(
                    "warning: the backup lacks "
                            + (saved.entries().isEmpty() ? "the" : "some")
                            + " settings and users, because "
                            + String.join("; ", reader.refusals.values())
                            + ". To include them, allow +storedconfig|get +acl|list +config|get");
        }
        return Optional.of(saved).filter(all -> !all.entries().isEmpty());
    }

    /// {@return the newest stored configuration; empty if there is one that cannot be read}
    Optional<StoredConfiguration> stored() throws IOException {
        Shard newest = shards.getFirst();
        long versionMax = 0;
        for (Shard shard : shards) {
            long version = servers.info(shard).number("stored_configuration_version");
            if (version > versionMax) {
                newest = shard;
                versionMax = version;
            }
        }
        if (versionMax == 0) {
            return Optional.of(StoredConfiguration.EMPTY);
        }
        try {
            return ask(newest, "STOREDCONFIG", "GET")
                    .map(text -> StoredConfiguration.parse(text.toString()));
        } catch (IllegalArgumentException e) {
            refusals.put(
                    "STOREDCONFIG",
                    "the stored configuration of "
                            + newest.address()
                            + " cannot be read: "
                            + e.getMessage());
            return Optional.empty();
        }
    }

    private Map<ConfigItem, String> live(Shard shard) throws IOException {
        var values = new TreeMap<ConfigItem, String>();
        List<?> settings = list(shard, "CONFIG", "GET", "*");
        for (int i = 0; i + 1 < settings.size(); i += 2) {
            values.put(
                    new ConfigItem(ConfigItem.Kind.SETTING, settings.get(i).toString()),
                    settings.get(i + 1).toString());
        }
        values.putAll(users(list(shard, "ACL", "LIST")));
        return values;
    }

    /// {@return the rules of each user in a reply to ACL LIST}
    static Map<ConfigItem, String> users(List<?> lines) {
        var values = new TreeMap<ConfigItem, String>();
        for (Object line : lines) {
            // The flag is the default, and servers differ in whether they print it.
            String[] words =
                    line.toString().replaceFirst(" sanitize-payload(?= |$)", "").split(" ", 3);
            if (words.length == 3) {
                values.put(new ConfigItem(ConfigItem.Kind.USER, words[1]), words[2]);
            }
        }
        return values;
    }

    private List<?> list(Shard shard, String... command) throws IOException {
        return ask(shard, command).orElse("") instanceof List<?> items ? items : List.of();
    }

    private Optional<Object> ask(Shard shard, String... command) throws IOException {
        Object reply = servers.ask(shard.address(), link -> link.attempt((Object[]) command));
        if (reply instanceof Link.Refusal(String why)) {
            refusals.putIfAbsent(
                    command[0],
                    "%s refuses %s %s (%s)"
                            .formatted(
                                    shard.address(), command[0], command[1], why.split(" ", 2)[0]));
            return Optional.empty();
        }
        return Optional.of(reply);
    }
}
