// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.lettuce.LettuceWriter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The clients of a trial, which write from its beginning to its end.
///
/// Thread: one owner.
final class Clients implements AutoCloseable {
    /// Number of keys of each client. They are written in turn, so that each is written again after some seconds.
    static final int KEYS = 600;

    /// How often a trial looks at what it waits for.
    static final Duration POLL = Duration.ofMillis(100);

    private final List<ClientWorkload> all = new ArrayList<>();

    /// Clients that are not yet started.
    ///
    /// @param timeoutSeconds how long they wait for a reply; 0 for the default of their libraries
    /// @param folder         for their error output
    Clients(ClientPlace place, String host, int port, int timeoutSeconds, Path folder) {
        for (String name : List.of("lettuce", "redis-py")) {
            List<String> words =
                    new ArrayList<>(
                            name.equals("lettuce")
                                    ? place.java(LettuceWriter.class)
                                    : place.python());
            Stream.of(host, port, name, KEYS, timeoutSeconds)
                    .map(Object::toString)
                    .forEach(words::add);
            all.add(
                    new ClientWorkload(
                            name, new ClientProgram(words, folder.resolve(name + ".log"))));
        }
    }

    /// {@return where clients run on this computer}
    static ClientPlace here(List<String> prefix, Path folder, Path login) {
        Path library = Path.of("target", "clients", ClientPlace.REDIS_PY).toAbsolutePath();
        return new ClientPlace.Here(prefix, script(folder), library, login);
    }

    /// Copies the Python client to `folder`, where it can be run or sent to a pod.
    static Path script(Path folder) {
        Path script = folder.resolve("redis-py.py").toAbsolutePath();
        try (InputStream source = Clients.class.getResourceAsStream("redis-py.py")) {
            if (source == null) {
                throw new HarnessException("redis-py.py is not in the jar");
            }
            Files.copy(source, script, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new HarnessException("cannot write " + script, e);
        }
        return script;
    }

    List<ClientWorkload> all() {
        return all;
    }

    /// Waits until each client has written all of its keys without a failure. A write
    /// returns the old value, so this also checks all keys.
    ///
    /// @return the clients that have not
    List<ClientWorkload> awaitRound(Duration limit) {
        Map<ClientWorkload, Long> before =
                all.stream()
                        .collect(Collectors.toMap(each -> each, each -> each.journal().writes()));
        return await(
                limit,
                client -> {
                    client.program().requireRunning();
                    ClientJournal now = client.journal();
                    return now.writes() - before.getOrDefault(client, 0L) >= KEYS
                            && now.inARow() >= KEYS;
                });
    }

    /// Has all clients read their keys a last time.
    ///
    /// @return the clients that did not read all
    List<ClientWorkload> readAll(Duration limit) {
        all.forEach(client -> client.program().read());
        return await(limit, client -> client.reads() >= KEYS);
    }

    /// {@return the clients that are not done within the limit}
    List<ClientWorkload> await(Duration limit, Predicate<ClientWorkload> done) {
        Cluster.await(limit, POLL, () -> all.stream().allMatch(done));
        return all.stream().filter(done.negate()).toList();
    }

    @Override
    public void close() {
        all.forEach(client -> client.program().close());
    }
}
