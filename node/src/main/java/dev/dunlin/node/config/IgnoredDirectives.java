// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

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
        for (Topic reason : AcceptedDirectives.reasons()) {
            for (Setting<?> setting : reason.settings()) {
                Runnable check =
                        () -> {
                            if (!settings.get(setting).equals(setting.defaultValue())
                                    && named.add(setting.name())) {
                                LOG.warn(
                                        "directive has no effect name={} reason=\"{}\"",
                                        setting,
                                        reason.title());
                            }
                        };
                check.run();
                settings.onChange(check, setting);
            }
        }
    }
}
