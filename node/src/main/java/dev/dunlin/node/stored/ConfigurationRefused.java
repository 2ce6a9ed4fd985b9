// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.stored;

import dev.dunlin.base.config.ConfigItem;

/// A node cannot use a stored configuration. Nothing has changed.
public final class ConfigurationRefused extends Exception {
    /// @param reason must not quote the rules of a user, which have password hashes
    public ConfigurationRefused(String reason) {
        super(reason);
    }

    ConfigurationRefused(ConfigItem item, String reason) {
        this(item + ": " + reason);
    }
}
