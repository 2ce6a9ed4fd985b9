// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Decides which settings and users a backup holds. It has them in the format of the stored configuration.
public final class BackupItems {
    /// The version of an item that came from the nodes' own files, or from CONFIG SET or ACL SETUSER.
    public static final long NOT_STORED = 0;

    private static final ConfigItem DEFAULT_USER = new ConfigItem(ConfigItem.Kind.USER, "default");

    private BackupItems() {}

    /// {@return what is stored, and the other users and the settings of applications on which all primaries agree}
    ///
    /// @param primaries the settings and users that each has now
    /// @param warnings gets a line for what is left out
    public static StoredConfiguration of(
            StoredConfiguration stored,
            List<Map<ConfigItem, String>> primaries,
            Consumer<String> warnings) {
        var items = new TreeSet<ConfigItem>();
        primaries.forEach(primary -> items.addAll(primary.keySet()));
        items.removeAll(stored.entries().keySet());
        items.remove(DEFAULT_USER);
        items.removeIf(item ->
                item.kind() == ConfigItem.Kind.SETTING && !SharedSettings.isPortable(item.name()));
        // The bus secret belongs to the nodes, and another cluster lacks its file.
        StoredConfiguration portable = stored.without(List.of(StoredBusSecret.ITEM));
        var entries = new TreeMap<>(portable.entries());
        var differing = new ArrayList<ConfigItem>();
        for (ConfigItem item : items) {
            String value = primaries.getFirst().get(item);
            if (value != null
                    && primaries.stream().allMatch(each -> value.equals(each.get(item)))) {
                entries.put(item, new StoredConfiguration.Entry(value, NOT_STORED));
            } else if (item.kind() == ConfigItem.Kind.USER || !item.name().equals("maxmemory")) {
                differing.add(item);
            }
        }
        if (!differing.isEmpty()) {
            warnings.accept(
                    "the backup lacks what is not stored and differs between the primaries: "
                            + new String(ConfigItem.text(differing).getBytes(ISO_8859_1), UTF_8));
        }
        try {
            return StoredConfiguration.parse(
                    new StoredConfiguration(stored.version(), entries).text());
        } catch (IllegalArgumentException e) {
            warnings.accept(
                    "the backup lacks the settings and users that are not stored: "
                            + e.getMessage());
            return portable;
        }
    }
}
