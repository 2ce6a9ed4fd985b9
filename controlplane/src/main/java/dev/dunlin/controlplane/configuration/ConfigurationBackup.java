// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import static dev.dunlin.base.config.BackupItems.NOT_STORED;

import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.SharedSettings;
import dev.dunlin.base.config.StoredBusSecret;
import dev.dunlin.base.config.StoredConfiguration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides which of the settings and users of a backup a restore stores.
public final class ConfigurationBackup {

    /// Its value depends on the size of the cluster, and a backup fits any size.
    private static final ConfigItem VOTERS =
            new ConfigItem(ConfigItem.Kind.SETTING, "cluster-voters");

    /// What a restore stores, and what its plan says about that.
    public record Restore(Map<ConfigItem, String> set, List<String> warnings) {}

    private ConfigurationBackup() {}

    /// {@return what to store, so that the cluster has the items of a backup} Items that the backup lacks stay.
    ///
    /// An item that was not stored is treated as for a new node: it replaces no user, no memory limit and no persistence.
    ///
    /// @param except the names of items that stay as they are
    /// @param reserved the users that replicas and the control plane log in as
    /// @throws IllegalArgumentException if the backup lacks an item of `except`, which may be a typing mistake
    public static Restore restore(
            StoredConfiguration saved,
            ClusterConfiguration now,
            Collection<String> except,
            Set<String> reserved) {
        Set<String> names =
                saved.entries().keySet().stream().map(ConfigItem::name).collect(Collectors.toSet());
        for (String name : except) {
            if (!names.contains(name)) {
                throw new IllegalArgumentException(
                        "the backup has no setting, user or library " + ItemText.text(name));
            }
        }
        var set = new TreeMap<ConfigItem, String>();
        var warnings = new ArrayList<String>();
        saved.values()
                .forEach((item, value) -> {
                    StoredConfiguration.Entry entry =
                            Objects.requireNonNull(saved.entries().get(item));
                    if (!except.contains(item.name())
                            && !item.equals(VOTERS)
                            && !item.equals(StoredBusSecret.ITEM)
                            && !saved.isDeleted(item)
                            && differs(item, entry, now)) {
                        String kept = whyKept(item, entry, now, reserved);
                        String name = ItemText.text(item.toString());
                        if (kept != null) {
                            warnings.add("the " + name + " stays as it is: " + kept);
                            return;
                        }
                        set.put(item, value);
                        if (item.kind() == ConfigItem.Kind.USER && values(item, now).isEmpty()) {
                            warnings.add(
                                    "the "
                                            + name
                                            + " is created with its old passwords; if it was deleted on purpose, add --except "
                                            + ItemText.text(item.name()));
                        }
                    }
                });
        return new Restore(set, warnings);
    }

    private static boolean differs(
            ConfigItem item, StoredConfiguration.Entry entry, ClusterConfiguration now) {
        return entry.version() == NOT_STORED
                ? !values(item, now).equals(Set.of(entry.value()))
                : now.stored().value(item).filter(entry.value()::equals).isEmpty();
    }

    private static @Nullable String whyKept(
            ConfigItem item,
            StoredConfiguration.Entry entry,
            ClusterConfiguration now,
            Set<String> reserved) {
        boolean user = item.kind() == ConfigItem.Kind.USER;
        if (user && reserved.contains(item.name())) {
            return "replicas or the control plane log in with it";
        }
        Set<String> own = values(item, now);
        boolean keepsOwn =
                own.stream()
                        .anyMatch(value ->
                                user || SharedSettings.keepsOwn(item.name(), value, entry.value()));
        return entry.version() == NOT_STORED && keepsOwn
                ? "the backup has another value, which was not stored"
                : null;
    }

    /// {@return the values that the nodes have now}
    private static Set<String> values(ConfigItem item, ClusterConfiguration now) {
        return now.nodes().values().stream()
                .map(node -> node.values().get(item))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }
}
