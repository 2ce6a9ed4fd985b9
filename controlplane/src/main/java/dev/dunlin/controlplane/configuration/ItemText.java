// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.Digests;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.base.config.StoredConfiguration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Shows the values of items to people, without password hashes and code.
public final class ItemText {
    private static final Pattern HASH = Pattern.compile("(?<=^| )[#><!]\\S+");
    private static final int VARIANTS_MAX = 3;

    private ItemText() {}

    /// {@return text as a value or a name, which has one character for each byte}
    public static String bytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    /// {@return the reverse of [#bytes]}
    public static String text(String bytes) {
        return new String(bytes.getBytes(ISO_8859_1), UTF_8);
    }

    /// {@return a setting's value, a user's rules without passwords, or a library's size and digest}
    public static String shown(ConfigItem.Kind kind, String value) {
        return switch (kind) {
            case SETTING -> text(value);
            case USER -> text(HASH.matcher(value).replaceAll("(password)"));
            case LIBRARY ->
                    value.length()
                            + " bytes, sha256 "
                            + Digests.shortHex(value.getBytes(ISO_8859_1));
        };
    }

    /// {@return the new and the old value of each item that changes, in words}
    public static String changes(ClusterConfiguration now, ClusterConfiguration after) {
        var words = new StringJoiner("; ");
        StoredConfiguration next = after.stored();
        for (ConfigItem item : next.changedSince(now.stored())) {
            Declaration declaration = Declaration.of(item).orElse(null);
            if (declaration == null) {
                words.add(
                        text(item.toString()) + newValue(item, after) + oldValue(item, now, after));
            } else if (next.declares(declaration) != now.stored().declares(declaration)) {
                words.add(declaration.text(next.declares(declaration)));
            }
        }
        return words.length() == 0 ? "no item changes" : words.toString();
    }

    private static String newValue(ConfigItem item, ClusterConfiguration after) {
        Optional<String> stored = after.stored().value(item);
        if (stored.isPresent()) {
            return " = " + quoted(item, stored.get());
        }
        if (after.exists(item)) {
            return " removed, so each node uses its own: " + values(item, after);
        }
        return item.kind() == ConfigItem.Kind.SETTING
                ? " removed, so each node uses its own"
                : " removed";
    }

    private static String oldValue(
            ConfigItem item, ClusterConfiguration now, ClusterConfiguration after) {
        if (now.variants(item).isEmpty()) {
            return now.stored()
                    .value(item)
                    .map(value -> " (was " + quoted(item, value) + ")")
                    .orElse("");
        }
        if (now.variants(item).equals(after.variants(item))) {
            return " (as it is now)";
        }
        if (!now.exists(item)) {
            return " (creates it)";
        }
        boolean newPasswords =
                item.kind() == ConfigItem.Kind.USER
                        && after.exists(item)
                        && !passwords(item, now).equals(passwords(item, after));
        return " (was " + values(item, now) + (newPasswords ? ", with other passwords)" : ")");
    }

    private static Set<String> passwords(ConfigItem user, ClusterConfiguration configuration) {
        return configuration.variants(user).stream()
                .flatMap(variant -> Stream.ofNullable(variant.value()))
                .flatMap(rules -> UserRules.passwords(rules).stream())
                .collect(Collectors.toSet());
    }

    private static String values(ConfigItem item, ClusterConfiguration configuration) {
        List<Drift.Variant> variants = configuration.variants(item);
        var words = new StringJoiner(", ");
        for (Drift.Variant variant : variants.stream().limit(VARIANTS_MAX).toList()) {
            String value = variant.value();
            words.add(
                    (value == null ? "missing" : quoted(item, value))
                            + (variants.size() == 1 ? "" : " on " + nodes(variant.nodes())));
        }
        return words + (variants.size() > VARIANTS_MAX ? ", and other values" : "");
    }

    private static String quoted(ConfigItem item, String value) {
        return value.isEmpty() ? "\"\"" : shown(item.kind(), value);
    }

    /// {@return the first of these nodes, and how many more there are}
    public static String nodes(List<?> nodes) {
        return nodes.getFirst() + (nodes.size() == 1 ? "" : " and " + (nodes.size() - 1) + " more");
    }
}
