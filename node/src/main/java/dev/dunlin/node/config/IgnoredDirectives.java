// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs each directive that is set but has no effect, once, with the reason.
///
/// Thread: any; the nodes of a process share one.
public final class IgnoredDirectives {
    private static final Logger LOG = LoggerFactory.getLogger(IgnoredDirectives.class);

    private final Set<String> named = ConcurrentHashMap.newKeySet();

    /// Checks the settings of a node that has not started yet, and again after each CONFIG SET.
    public void watch(Settings settings) {
        Runnable check =
                () ->
                        of(settings)
                                .forEach((name, reason) -> {
                                    if (named.add(name)) {
                                        LOG.warn(
                                                "directive has no effect name={} reason=\"{}\"",
                                                name.contains(" ") ? '"' + name + '"' : name,
                                                reason);
                                    }
                                });
        check.run();
        for (Topic reason : AcceptedDirectives.reasons()) {
            settings.onChange(check, reason.settings().toArray(Setting<?>[]::new));
        }
    }

    /// {@return the directives that are set and have no effect, each with the reason}
    public static Map<String, String> of(Settings settings) {
        Map<String, String> reasons = new LinkedHashMap<>(settings.ignored());
        for (Topic reason : AcceptedDirectives.reasons()) {
            for (Setting<?> setting : reason.settings()) {
                if (!settings.get(setting).equals(setting.defaultValue())) {
                    reasons.put(setting.name(), reason.title());
                }
            }
        }
        return reasons;
    }
}
