// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The lines of a redis.conf about the four modules that come with Redis 8, and about Valkey's JSON module.
/// Dunlin has the commands of RedisBloom and of JSON built in, and lacks the others.
final class BundledModules {
    /// @param file the name of its library, without the ending
    /// @param prefix what its directives begin with
    private record Missing(String file, String prefix, String feature) {
        String reason() {
            return "Dunlin does not have " + feature;
        }
    }

    private static final List<Missing> MISSING =
            List.of(
                    new Missing("redisearch", "search-", "search"),
                    new Missing("redistimeseries", "ts-", "time series"));

    /// The arguments of RedisBloom before Redis 8.
    private static final Map<String, Setting<?>> BLOOM_ARGUMENTS =
            Map.of(
                    "error_rate", FilterDirectives.BLOOM_ERROR_RATE,
                    "initial_size", FilterDirectives.BLOOM_CAPACITY,
                    "cf_max_expansions", FilterDirectives.CUCKOO_PARTS_MAX);

    private BundledModules() {}

    /// Applies a `loadmodule` line.
    ///
    /// @throws IllegalArgumentException for any other module
    static void load(List<String> words, Settings settings) {
        String path = words.isEmpty() ? "" : words.getFirst();
        String file = path.substring(path.lastIndexOf('/') + 1).toLowerCase(Locale.ROOT);
        if (file.matches("(lib)?redisbloom\\b.*")) {
            configureBloom(words.subList(1, words.size()), settings);
            return;
        }
        if (file.matches("(lib)?(re|valkey[-_]?)?json\\b.*")) {
            return;
        }
        for (Missing module : MISSING) {
            if (file.matches("(lib)?" + module.file + "\\b.*")) {
                settings.addIgnored("loadmodule " + module.file, module.reason());
                return;
            }
        }
        throw new IllegalArgumentException(
                "modules cannot be loaded; remove this line if your applications do not need "
                        + file);
    }

    private static void configureBloom(List<String> arguments, Settings settings) {
        for (int i = 0; i < arguments.size(); i += 2) {
            String name = arguments.get(i).toLowerCase(Locale.ROOT);
            Setting<?> setting = BLOOM_ARGUMENTS.get(name);
            settings.parse(
                    setting == null ? name : setting.name(),
                    arguments.subList(i + 1, Math.min(i + 2, arguments.size())));
        }
    }

    /// {@return why a directive has no effect, if it belongs to one of these modules; else null} Each release of a module adds
    /// some, so only the prefix is checked.
    static @Nullable String reasonToIgnore(String directive) {
        if (directive.startsWith("json-") || directive.startsWith("json.")) {
            return "Dunlin's JSON type has no directives";
        }
        return MISSING.stream()
                .filter(module -> directive.startsWith(module.prefix))
                .map(Missing::reason)
                .findFirst()
                .orElse(null);
    }
}
