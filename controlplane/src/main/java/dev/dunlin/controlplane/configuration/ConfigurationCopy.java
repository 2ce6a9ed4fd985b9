// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.SharedSettings;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides what a joining node gets from the primaries of its cluster.
public final class ConfigurationCopy {
    /// Its passwords come from `requirepass`, and the control plane may be logged in as this user.
    public static final ConfigItem DEFAULT_USER = new ConfigItem(ConfigItem.Kind.USER, "default");

    private ConfigurationCopy() {}

    /// {@return the items of these kinds on which all `primaries` agree and that `joining` lacks or has with another value}
    public static Map<ConfigItem, String> missing(
            Collection<NodeConfiguration> primaries,
            NodeConfiguration joining,
            Collection<ConfigItem.Kind> kinds) {
        var missing = new TreeMap<ConfigItem, String>();
        if (primaries.isEmpty()) {
            return missing;
        }
        int program = joining.program();
        boolean sameProgram = primaries.stream().allMatch(primary -> primary.program() == program);
        primaries
                .iterator()
                .next()
                .values()
                .forEach((item, value) -> {
                    if (kinds.contains(item.kind())
                            && joining.shows(item.kind())
                            && replaces(item, joining.values().get(item), value, sameProgram)
                            && primaries.stream()
                                    .allMatch(
                                            primary -> value.equals(primary.values().get(item)))) {
                        missing.put(item, value);
                    }
                });
        return missing;
    }

    private static boolean replaces(
            ConfigItem item, @Nullable String own, String agreed, boolean sameProgram) {
        if (agreed.equals(own)) {
            return false;
        }
        return switch (item.kind()) {
            case SETTING ->
                    own != null
                            && (sameProgram
                                    ? SharedSettings.isShared(item.name())
                                    : SharedSettings.isPortable(item.name()))
                            && !SharedSettings.keepsOwn(item.name(), own, agreed);
            case USER -> !item.equals(DEFAULT_USER) && (sameProgram || own == null);
            case LIBRARY -> true;
        };
    }
}
