// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.config;

import java.util.Optional;
import java.util.stream.Stream;

/// What the stored configuration says about the intent behind a cluster (ADR 116).
///
/// Its line has the form of a deleted user, because that is the only line that 1.3.0 keeps and passes on without any effect.
/// They would not start with an unknown setting.
public enum Declaration {
    NO_REPLICAS(
            "no-replicas",
            "the cluster has no replicas on purpose",
            "the cluster is meant to have replicas"),
    ASYNC_CHOSEN(
            "async-chosen", "the cluster is async on purpose", "async mode is no longer wanted"),
    DEFAULT_COPIES(
            "default-min-copies", "min-copies is a default", "min-copies is no longer a default");

    private final String word;
    private final String made;
    private final String withdrawn;

    Declaration(String word, String made, String withdrawn) {
        this.word = word;
        this.made = made;
        this.withdrawn = withdrawn;
    }

    public static Optional<Declaration> of(ConfigItem item) {
        return Stream.of(values()).filter(each -> each.item().equals(item)).findAny();
    }

    public ConfigItem item() {
        return new ConfigItem(ConfigItem.Kind.USER, "dunlin:" + word);
    }

    /// {@return the field of INFO that shows it}
    public String field() {
        return "stored_" + word.replace('-', '_');
    }

    public String text(boolean declared) {
        return declared ? made : withdrawn;
    }
}
