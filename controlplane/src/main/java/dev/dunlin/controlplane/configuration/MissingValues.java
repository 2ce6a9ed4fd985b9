// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.configuration;

import dev.dunlin.base.config.ConfigItem;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds settings whose value was left out by mistake, for example by an unset variable in `maxmemory=${SIZE}gb`.
///
/// Like Redis, a node reads a size without digits as 0, which often means no limit. Yet an empty value is right for some directives, such as
/// `save`. What a node makes of the value tells the two apart, so no list of directives is needed.
public final class MissingValues {
    private static final Pattern ONLY_A_UNIT = Pattern.compile("(?i)[kmg]?b?");

    private MissingValues() {}

    /// {@return whether the nodes have to be asked about this value}
    public static boolean isSuspect(String value) {
        return ONLY_A_UNIT.matcher(value.strip()).matches();
    }

    /// {@return a sentence that says so, if a node would make up a value}
    ///
    /// @param previews the values as each node would show them
    public static Optional<String> find(
            ConfigItem item, String value, Collection<Map<ConfigItem, String>> previews) {
        return previews.stream()
                .flatMap(preview -> Stream.ofNullable(preview.get(item)))
                .filter(shown ->
                        value.isBlank() ? !shown.isBlank() : isSuspect(value) && shown.equals("0"))
                .findFirst()
                .map(shown ->
                        ItemText.text(
                                "the "
                                        + item
                                        + " needs a value: the nodes would take \""
                                        + value
                                        + "\" for "
                                        + shown));
    }
}
