// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.stored;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Applies the settings of the stored configuration over those that the node was started with.
///
/// Thread: that of the [Settings].
final class StoredSettings {
    private final Settings settings;
    private final Settings own;

    /// @param settings without anything of the stored configuration yet
    StoredSettings(Settings settings) {
        this.settings = settings;
        this.own = settings.copy();
    }

    /// {@return the value in the node's own files and command line}
    String own(Setting<?> setting) {
        return own.text(setting);
    }

    Settings ownCopy() {
        return own.copy();
    }

    /// {@return the same, but an empty text in place of the default}
    String given(Setting<?> setting) {
        return own.isGiven(setting) ? own(setting) : "";
    }

    /// Checks names and values. A part of the node may still refuse the change when it is made.
    void check(Map<ConfigItem, String> set, List<ConfigItem> removed) throws ConfigurationRefused {
        change(settings.copy(), set, removed);
    }

    /// {@return the values that these settings would have, as CONFIG GET shows them}
    Map<ConfigItem, String> preview(Map<ConfigItem, String> set, List<ConfigItem> removed)
            throws ConfigurationRefused {
        Settings changed = settings.copy();
        var values = new TreeMap<ConfigItem, String>();
        for (Settings.Change change : change(changed, set, removed)) {
            values.put(
                    new ConfigItem(ConfigItem.Kind.SETTING, change.name()),
                    new String(changed.text(change.setting()).getBytes(UTF_8), ISO_8859_1));
        }
        return values;
    }

    /// Makes all changes or none. A removed setting gets the value that the node was started with.
    ///
    /// @return the changes that take this back
    List<Settings.Change> apply(Map<ConfigItem, String> set, List<ConfigItem> removed)
            throws ConfigurationRefused {
        return change(settings, set, removed);
    }

    void undo(List<Settings.Change> changes) throws Settings.RefusedException {
        settings.change(changes);
    }

    private List<Settings.Change> change(
            Settings target, Map<ConfigItem, String> set, List<ConfigItem> removed)
            throws ConfigurationRefused {
        var changes = new ArrayList<Settings.Change>();
        for (ConfigItem item : Stream.concat(set.keySet().stream(), removed.stream()).toList()) {
            if (item.kind() == ConfigItem.Kind.SETTING) {
                Setting<?> setting = storable(item);
                String bytes = set.get(item);
                changes.add(
                        new Settings.Change(
                                setting,
                                item.name(),
                                bytes == null
                                        ? own.text(setting)
                                        : new String(bytes.getBytes(ISO_8859_1), UTF_8)));
            }
        }
        List<Settings.Change> undo =
                changes.stream()
                        .map(change ->
                                new Settings.Change(
                                        change.setting(),
                                        change.name(),
                                        target.text(change.setting())))
                        .toList();
        try {
            target.change(changes);
        } catch (Settings.RefusedException e) {
            throw new ConfigurationRefused(
                    new ConfigItem(ConfigItem.Kind.SETTING, e.change().name()), e.reason());
        }
        changes.stream()
                .filter(change ->
                        removed.contains(new ConfigItem(ConfigItem.Kind.SETTING, change.name())))
                .forEach(change -> target.forgetChange(change.setting()));
        return undo;
    }

    private Setting<?> storable(ConfigItem item) throws ConfigurationRefused {
        Setting<?> setting = settings.find(item.name());
        if (setting == null) {
            throw new ConfigurationRefused(item, "there is no such directive");
        }
        if (!setting.name().equals(item.name())) {
            throw new ConfigurationRefused(item, "its name is " + setting.name());
        }
        if (setting.type().isSecret()) {
            throw new ConfigurationRefused(item, "passwords are not stored as settings");
        }
        if (setting.mutability() != Setting.Mutability.MUTABLE) {
            throw new ConfigurationRefused(
                    item,
                    "it can be set only when a node starts, in its redis.conf or with clusterctl up --set");
        }
        return setting;
    }
}
