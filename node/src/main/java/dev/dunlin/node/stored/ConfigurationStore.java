// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.stored;

import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.ConfigurationStamp;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.node.acl.RuleException;
import dev.dunlin.node.acl.User;
import dev.dunlin.node.acl.UserSources;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the stored configuration in a file beside nodes.conf, and applies it at startup and whenever a new version arrives.
///
/// Thread: created by the thread that starts the node, then owned by its loop. [#apply] waits for the disk, as CONFIG REWRITE does.
public final class ConfigurationStore {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationStore.class);

    private final ConfigurationFile file;
    private final Settings settings;
    private final StoredSettings storedSettings;
    private final StoredLibraries libraries = new StoredLibraries();
    private StoredConfiguration current = StoredConfiguration.EMPTY;
    private ConfigurationStamp stamp = ConfigurationStamp.EMPTY;

    private ConfigurationStore(Settings settings) {
        this.file = new ConfigurationFile(settings.path(Directives.CLUSTER_CONFIG_FILE));
        this.settings = settings;
        this.storedSettings = new StoredSettings(settings);
    }

    /// Reads the file of a cluster node, if there is one, and applies its settings. Call it before any part of the node reads settings.
    ///
    /// @throws IOException when the node must not start, because it would lack users or settings of its cluster
    public static ConfigurationStore open(Settings settings) throws IOException {
        var store = new ConfigurationStore(settings);
        if (settings.get(Directives.CLUSTER_ENABLED)) {
            try {
                store.current = store.file.read();
                store.stamp = store.current.stamp();
                var _ = store.storedSettings.apply(store.current.values(), List.of());
            } catch (IllegalArgumentException | ConfigurationRefused e) {
                throw store.unusable(e);
            }
        }
        if (store.current.version() > 0) {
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
            applyUsersAndLibraries(users, current.values(), current.deletedUsers());
        } catch (ConfigurationRefused e) {
            throw unusable(e);
        }
    }

    private IOException unusable(Exception cause) {
        return new IOException(
                "the stored configuration in "
                        + file.path()
                        + " cannot be used: "
                        + cause.getMessage()
                        + ". Replace it and its .copy by those of another node, and run clusterctl config sync when this node is up",
                cause);
    }

    /// Starts to compare the files with the configuration in memory, and writes them again if they differ.
    ///
    /// @param loop runs a task on the node's loop
    /// @param onDamage gets the name of a damaged file, on the loop
    public void checkFiles(Executor background, Executor loop, Consumer<String> onDamage) {
        StoredConfiguration expected = current;
        if (expected.version() == 0) {
            return;
        }
        background.execute(() -> {
            try {
                Path damaged = file.differing(expected);
                if (damaged != null) {
                    loop.execute(() -> repair(expected, damaged, onDamage));
                }
            } catch (IOException e) {
                LOG.warn("cannot check the stored configuration reason=\"{}\"", e.toString());
            }
        });
    }

    private void repair(StoredConfiguration expected, Path damaged, Consumer<String> onDamage) {
        // A new version may have replaced the files during the check.
        if (current.equals(expected)) {
            onDamage.accept(damaged.toString());
            writeOrLog(current);
        }
    }

    private void writeOrLog(StoredConfiguration content) {
        try {
            file.write(content);
        } catch (IOException e) {
            LOG.error(
                    "cannot write the stored configuration file={} reason=\"{}\"",
                    file.path(),
                    e.getMessage());
        }
    }

    /// {@return a task for another thread, which reads the settings that a start would have now}
    public Settings.Origin nextSettings() {
        Settings own = storedSettings.ownCopy();
        Map<ConfigItem, String> stored = current.values();
        return () -> {
            Settings next = own.readAgain();
            try {
                var _ = new StoredSettings(next).apply(stored, List.of());
            } catch (ConfigurationRefused e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
            return next;
        };
    }

    public StoredConfiguration current() {
        return current;
    }

    /// {@return the fields of INFO that say where the directives come from that the control plane stores by itself}
    ///
    /// `own` is the value that the node was started with. A `stored` value replaces it at the next start. For `cluster-voters` it is empty
    /// unless somebody has chosen it, because the control plane chooses otherwise. For the same reason, `given` marks an `appendfsync` that
    /// is not just the default.
    public Map<String, String> directiveSources() {
        var fields = new LinkedHashMap<String, String>();
        for (Setting<?> setting :
                List.of(
                        Directives.APPEND_ONLY,
                        Directives.APPEND_FSYNC,
                        Directives.CLUSTER_VOTERS)) {
            String own =
                    setting.equals(Directives.CLUSTER_VOTERS)
                            ? storedSettings.given(setting)
                            : storedSettings.own(setting);
            String text = "now=" + settings.text(setting) + ",own=" + own;
            StoredConfiguration.Entry entry =
                    current.entries().get(new ConfigItem(ConfigItem.Kind.SETTING, setting.name()));
            if (entry != null) {
                text +=
                        ",stored="
                                + entry.value().toLowerCase(Locale.ROOT)
                                + ",version="
                                + entry.version();
            }
            if (setting.equals(Directives.APPEND_FSYNC)
                    && !storedSettings.given(setting).isEmpty()) {
                text += ",given=1";
            }
            fields.put("directive_" + setting.name().replace('-', '_'), text);
        }
        return fields;
    }

    public ConfigurationStamp stamp() {
        return stamp;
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
        for (ConfigItem item : next.changedSince(current)) {
            if (item.kind() == ConfigItem.Kind.USER && next.entries().containsKey(item)) {
                if (List.of(User.DEFAULT, settings.get(Directives.MASTER_USER), caller)
                        .contains(item.name())) {
                    throw new ConfigurationRefused(
                            item,
                            "the default user and the users of replicas and of the control plane belong in each node's own files");
                }
                try {
                    var _ = users.checkStored(item.name(), set.getOrDefault(item, ""));
                } catch (RuleException e) {
                    throw refusal(item, e);
                }
            }
        }
    }

    /// {@return the settings and users of `next` and those that it removes, as CONFIG GET and ACL LIST would show them} A user that would
    /// not exist is left out.
    public Map<ConfigItem, String> preview(StoredConfiguration next, UserSources users)
            throws ConfigurationRefused {
        Map<ConfigItem, String> set = next.values();
        List<ConfigItem> removed = next.removedSince(current);
        var values = new TreeMap<>(storedSettings.preview(set, removed));
        for (var entry : set.entrySet()) {
            ConfigItem item = entry.getKey();
            try {
                if (item.kind() == ConfigItem.Kind.USER) {
                    values.put(item, users.checkStored(item.name(), entry.getValue()));
                }
            } catch (RuleException e) {
                throw refusal(item, e);
            }
        }
        for (ConfigItem item : removed) {
            if (item.kind() == ConfigItem.Kind.USER && !next.isDeleted(item)) {
                users.ownRules(item.name()).ifPresent(rules -> values.put(item, rules));
            }
        }
        return values;
    }

    private static ConfigurationRefused refusal(ConfigItem user, RuleException cause) {
        return new ConfigurationRefused(
                user, cause.reply().replaceAll("'[><#!].*'", "for a password"));
    }

    /// Applies what `next` has changed, and stores it. It must have passed [#check].
    public void apply(StoredConfiguration next, UserSources users) throws ConfigurationRefused {
        List<Settings.Change> undo =
                storedSettings.apply(next.setSince(current), next.removedSince(current));
        try {
            file.write(next);
        } catch (IOException e) {
            try {
                storedSettings.undo(undo);
            } catch (Settings.RefusedException refused) {
                LOG.error(
                        "cannot take back settings that were not stored name={} reason=\"{}\"",
                        refused.change().name(),
                        refused.reason());
            }
            throw new ConfigurationRefused("cannot write " + file.path() + ": " + e.getMessage());
        }
        finish(next, users);
    }

    /// Applies a version that other nodes have already. It takes effect even if it cannot be stored: the node fetches it again after a restart.
    void adopt(StoredConfiguration next, UserSources users) throws ConfigurationRefused {
        check(next, users, User.DEFAULT);
        var _ = storedSettings.apply(next.setSince(current), next.removedSince(current));
        writeOrLog(next);
        finish(next, users);
    }

    private void finish(StoredConfiguration next, UserSources users) throws ConfigurationRefused {
        Map<ConfigItem, String> set = next.setSince(current);
        List<ConfigItem> removed = next.removedSince(current);
        current = next;
        stamp = next.stamp();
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
                case USER -> {
                    if (current.isDeleted(item)) {
                        users.delete(item.name());
                    } else {
                        users.unstore(item.name());
                    }
                }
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
