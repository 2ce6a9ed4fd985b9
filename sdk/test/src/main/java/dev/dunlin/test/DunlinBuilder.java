// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import java.io.UncheckedIOException;
import java.net.BindException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/// Describes the nodes to start; see [Dunlin#node] and [Dunlin#cluster].
///
/// Thread: one at a time.
public final class DunlinBuilder {
    private static final int ATTEMPTS = 3;

    private final Layout layout;
    private final List<String> lines = new ArrayList<>();
    private InstantSource clock = InstantSource.system();

    DunlinBuilder(Layout layout) {
        this.layout = layout;
    }

    /// Adds lines of redis.conf for every node, such as `"maxmemory 10mb"` or `"requirepass secret"`.
    public DunlinBuilder config(String... directives) {
        lines.addAll(List.of(directives));
        return this;
    }

    /// Replaces the machine's clock. With `Clock.fixed(...)`, time passes only by [Dunlin#advanceTime].
    ///
    /// @param source is read often, by the threads of all nodes
    public DunlinBuilder clock(InstantSource source) {
        clock = Objects.requireNonNull(source);
        return this;
    }

    /// {@return nodes that are ready to serve; the caller closes them}
    ///
    /// @throws IllegalArgumentException when a directive is wrong, or is one that this library must set itself
    /// @throws IllegalStateException when nodes cannot run in this JVM
    /// @throws UncheckedIOException when a file or a port cannot be opened
    public Dunlin start() {
        Jvm.prepare();
        for (int attempt = 1; ; attempt++) {
            try {
                return startOnce();
            } catch (UncheckedIOException e) {
                // A program that knows nothing of reservations may just have taken one of the
                // ports.
                if (attempt == ATTEMPTS || !isPortTaken(e)) {
                    throw e;
                }
            }
        }
    }

    private static boolean isPortTaken(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(BindException.class::isInstance);
    }

    private static void startTogether(List<DunlinNode> nodes) {
        try (var threads = Executors.newCachedThreadPool()) {
            nodes.stream()
                    .map(node -> CompletableFuture.runAsync(node::start, threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private Dunlin startOnce() {
        var time = new TestClock(clock);
        Workspace workspace = Workspace.create(layout);
        List<String> directives = List.copyOf(lines);
        List<DunlinNode> nodes =
                workspace.places().stream()
                        .map(place -> new DunlinNode(place, directives, time))
                        .toList();
        var dunlin = new Dunlin(layout.clustered(), nodes, time, workspace);
        try {
            // A replica that finds no primary would try again only a second later.
            startTogether(nodes.subList(0, layout.shards()));
            startTogether(nodes.subList(layout.shards(), nodes.size()));
            dunlin.awaitReady();
            return dunlin;
        } catch (RuntimeException | Error e) {
            dunlin.close();
            throw e;
        }
    }
}
