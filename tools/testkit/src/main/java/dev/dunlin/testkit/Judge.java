// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The real servers with which tests compare a node. `bin/dev setup` installs them, and has the same versions.
///
/// `-Ddifferential.server=PATH` names another program for [#startNewest] and [#startOldest], and `-Ddifferential.modules=PATH,PATH`
/// the modules that it loads.
public enum Judge {
    REDIS_8_8(() -> fromConda("redis-server", "8.8.0")),
    VALKEY_9_1(() -> fromConda("valkey-server", "9.1.0")),
    /// That of Debian 12 and Ubuntu 24.04.
    REDIS_7_0(() -> Needs.installed("redis-server").filter(Judge::is70).findFirst());

    private static final @Nullable String NAMED = System.getProperty("differential.server");
    private static final Map<Judge, Optional<Path>> FOUND = new ConcurrentHashMap<>();

    @SuppressWarnings("ImmutableEnumChecker") // It has no state.
    private final Supplier<Optional<Path>> search;

    Judge(Supplier<Optional<Path>> search) {
        this.search = search;
    }

    private static Optional<Path> fromConda(String name, String version) {
        return fromConda(name, version, name);
    }

    /// {@return a program of a package that `bin/dev setup` has installed from conda-forge}
    public static Optional<Path> fromConda(String name, String version, String program) {
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path base =
                cache.isEmpty()
                        ? Path.of(System.getenv().getOrDefault("HOME", "/nonexistent"), ".cache")
                        : Path.of(cache);
        return Optional.of(base.resolve("dunlin", "tools", name + "-" + version, "bin", program))
                .filter(Files::isExecutable);
    }

    private static boolean is70(Path program) {
        try {
            return Programs.output("", program, "--version").contains(" v=7.0.");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return its server program} The calling test is left out without it.
    public Path program() {
        Optional<Path> found = FOUND.computeIfAbsent(this, judge -> judge.search.get());
        Needs.that(found.isPresent(), this + " (bin/dev setup)");
        return found.orElseThrow();
    }

    /// {@return a program that comes with the server, such as `redis-cli`}
    public Path tool(String name) {
        Path tool = program().resolveSibling(name);
        Needs.that(Files.isExecutable(tool), tool + " (bin/dev setup)");
        return tool;
    }

    /// Starts the server, with its files in `folder`.
    public RedisServer start(Path folder, String... options) throws IOException {
        return new RedisServer(program(), folder, List.of(options));
    }

    /// {@return whether `-Ddifferential.server` names a program}
    public static boolean isNamed() {
        return NAMED != null;
    }

    public static RedisServer startNewest(Path folder, String... options) throws IOException {
        return REDIS_8_8.startUnlessNamed(folder, options);
    }

    public static RedisServer startOldest(Path folder, String... options) throws IOException {
        return REDIS_7_0.startUnlessNamed(folder, options);
    }

    private RedisServer startUnlessNamed(Path folder, String... options) throws IOException {
        return NAMED == null
                ? start(folder, options)
                : new RedisServer(Path.of(NAMED), folder, List.of(options));
    }
}
