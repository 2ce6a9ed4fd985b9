// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.stored;

import dev.dunlin.clusterbus.model.ConfigItem;
import dev.dunlin.clusterbus.model.StoredConfiguration;
import dev.dunlin.node.acl.RuleException;
import dev.dunlin.node.acl.User;
import dev.dunlin.node.acl.UserSources;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.config.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the stored configuration in a file beside nodes.conf, and applies it at startup and whenever a new version arrives.
///
/// Thread: created by the thread that starts the node, then owned by its loop. [#apply] waits for the disk, as CONFIG REWRITE does.
public final class ConfigurationStore {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationStore.class);

    private final Path file;
    private final Settings settings;
    private final StoredSettings storedSettings;
    private final StoredLibraries libraries = new StoredLibraries();
    private StoredConfiguration current = StoredConfiguration.EMPTY;

    private ConfigurationStore(Settings settings) {
        Path nodesConf = settings.path(Directives.CLUSTER_CONFIG_FILE);
        this.file = nodesConf.resolveSibling(nodesConf.getFileName() + ".stored");
        this.settings = settings;
        this.storedSettings = new StoredSettings(settings);
    }

    /// Reads the file of a cluster node, if there is one, and applies its settings. Call it before any part of the node reads settings.
    ///
    /// @throws IOException when the node must not start, because it would lack users or settings of its cluster
    public static ConfigurationStore open(Settings settings) throws IOException {
        var store = new ConfigurationStore(settings);
        if (settings.get(Directives.CLUSTER_ENABLED) && Files.exists(store.file)) {
            try {
                store.current = StoredConfiguration.parse(TextFiles.read(store.file));
                var _ = store.storedSettings.apply(store.current.values(), List.of());
            } catch (IllegalArgumentException | ConfigurationRefused e) {
                throw store.unusable(e);
            }
            LOG.info(
                    "stored configuration loaded version={} items={}",
                    store.current.version(),
                    store.current.entries().size());
        }
        return store;
    }

    /// Applies the users and libraries that [#open] has read. Call it before the node serves.
    public void start(UserSources users) throws IOException {
        try {
            applyUsersAndLibraries(users, current.values(), List.of());
        } catch (ConfigurationRefused e) {
            throw unusable(e);
        }
    }

    private IOException unusable(Exception cause) {
        return new IOException(
                "the stored configuration in "
                        + file
                        + " cannot be used: "
                        + cause.getMessage()
                        + ". Copy the file from another node, or delete it and run clusterctl config sync when this node is up",
                cause);
    }

    public StoredConfiguration current() {
        return current;
    }

    /// {@return the fields of INFO that say where the directives of lossless mode come from}
    ///
    /// `own` is the value that the node was started with. A `stored` value replaces it at the next start.
    public Map<String, String> aofDirectives() {
        var fields = new LinkedHashMap<String, String>();
        for (Setting<?> setting : List.of(Directives.APPEND_ONLY, Directives.APPEND_FSYNC)) {
            String text = "now=" + settings.text(setting) + ",own=" + storedSettings.own(setting);
            StoredConfiguration.Entry entry =
                    current.entries().get(new ConfigItem(ConfigItem.Kind.SETTING, setting.name()));
            if (entry != null) {
                text +=
                        ",stored="
                                + entry.value().toLowerCase(Locale.ROOT)
                                + ",version="
                                + entry.version();
            }
            fields.put("directive_" + setting.name(), text);
        }
        return fields;
    }

    public StoredLibraries libraries() {
        return libraries;
    }

    /// Throws unless the settings and users of `next` are valid here. The caller checks libraries.
    ///
    /// @param caller the user who sends it, who must not lock itself out
    public void check(StoredConfiguration next, UserSources users, String caller)
            throws ConfigurationRefused {
        Map<ConfigItem, String> set = next.setSince(current);
        storedSettings.check(set, next.removedSince(current));
        for (var change : set.entrySet()) {
            ConfigItem item = change.getKey();
            if (item.kind() == ConfigItem.Kind.USER) {
                if (List.of(User.DEFAULT, settings.get(Directives.MASTER_USER), caller)
                        .contains(item.name())) {
                    throw new ConfigurationRefused(
                            item,
                            "the default user and the users of replicas and of the control plane belong in each node's own files");
                }
                try {
                    users.checkStored(item.name(), change.getValue());
                } catch (RuleException e) {
                    throw refusal(item, e);
                }
            }
        }
    }

    private static ConfigurationRefused refusal(ConfigItem user, RuleException cause) {
        return new ConfigurationRefused(
                user, cause.reply().replaceAll("'[><#!].*'", "for a password"));
    }

    /// Applies what `next` has changed, and stores it. It must have passed [#check].
    public void apply(StoredConfiguration next, UserSources users) throws ConfigurationRefused {
        Map<ConfigItem, String> set = next.setSince(current);
        List<ConfigItem> removed = next.removedSince(current);
        List<Settings.Change> undo = storedSettings.apply(set, removed);
        try {
            TextFiles.replace(file, next.text());
        } catch (IOException e) {
            try {
                storedSettings.undo(undo);
            } catch (Settings.RefusedException refused) {
                LOG.error(
                        "cannot take back settings that were not stored name={} reason=\"{}\"",
                        refused.change().name(),
                        refused.reason());
            }
            throw new ConfigurationRefused("cannot write " + file + ": " + e.getMessage());
        }
        current = next;
        applyUsersAndLibraries(users, set, removed);
        LOG.info(
                "stored configuration changed version={} set={} removed={}",
                next.version(),
                set.size(),
                removed.size());
    }

    private void applyUsersAndLibraries(
            UserSources users, Map<ConfigItem, String> set, List<ConfigItem> removed)
            throws ConfigurationRefused {
        for (ConfigItem item : removed) {
            switch (item.kind()) {
                case USER -> users.unstore(item.name());
                case LIBRARY -> libraries.remove(item.name());
                case SETTING -> {}
            }
        }
        for (var change : set.entrySet()) {
            ConfigItem item = change.getKey();
            try {
                switch (item.kind()) {
                    case USER -> users.store(item.name(), change.getValue());
                    case LIBRARY -> libraries.set(item.name(), change.getValue());
                    case SETTING -> {}
                }
            } catch (RuleException e) {
                throw refusal(item, e);
            }
        }
    }
}
