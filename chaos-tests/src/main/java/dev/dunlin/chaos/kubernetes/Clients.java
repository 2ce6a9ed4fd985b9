// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.kubernetes;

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
import java.util.function.BiConsumer;

/// The clients of a trial, which write from its beginning to its end.
///
/// Thread: one owner.
final class Clients implements AutoCloseable {
    /// Number of keys of each client. They are written in turn, so that each is written again after some seconds.
    static final int KEYS = 600;

    /// How often a trial looks at what it waits for.
    static final Duration POLL = Duration.ofMillis(100);

    private final List<ClientProgram> all;

    private Clients(List<ClientProgram> all) {
        this.all = all;
    }

    /// Clients that are not yet started.
    ///
    /// @param timeoutSeconds how long they wait for a reply; 0 for the default of their libraries
    /// @param folder         for their error output
    /// @param gaps           gets every time without an acknowledged write, from the client's own thread
    static Clients at(
            ClientPlace place,
            String host,
            int port,
            int timeoutSeconds,
            Path folder,
            BiConsumer<String, ClientJournal.Gap> gaps) {
        return new Clients(
                List.of(
                        program(
                                "lettuce",
                                place.java(LettuceWriter.class),
                                host,
                                port,
                                timeoutSeconds,
                                folder,
                                gaps),
                        program(
                                "redis-py",
                                place.python(),
                                host,
                                port,
                                timeoutSeconds,
                                folder,
                                gaps)));
    }

    private static ClientProgram program(
            String name,
            List<String> command,
            String host,
            int port,
            int timeoutSeconds,
            Path folder,
            BiConsumer<String, ClientJournal.Gap> gaps) {
        List<String> words = new ArrayList<>(command);
        words.addAll(
                List.of(
                        host,
                        Integer.toString(port),
                        name,
                        Integer.toString(KEYS),
                        Integer.toString(timeoutSeconds)));
        return new ClientProgram(
                name, words, folder.resolve(name + ".log"), gap -> gaps.accept(name, gap));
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

    List<ClientProgram> all() {
        return all;
    }

    void start() {
        all.forEach(ClientProgram::start);
    }

    void begin(int step) {
        all.forEach(client -> client.begin(step));
    }

    /// Waits until each client has written all of its keys without a failure. A write
    /// returns the old value, so this also checks all keys.
    ///
    /// @return the clients that have not
    List<ClientProgram> awaitRound(Duration limit) {
        List<Long> before = all.stream().map(client -> client.view().writes()).toList();
        Cluster.await(limit, POLL, () -> silent(before).isEmpty());
        return silent(before);
    }

    private List<ClientProgram> silent(List<Long> before) {
        List<ClientProgram> silent = new ArrayList<>();
        for (int index = 0; index < all.size(); index++) {
            ClientProgram client = all.get(index);
            client.check();
            ClientJournal.View view = client.view();
            if (view.writes() - before.get(index) < KEYS || view.writesInARow() < KEYS) {
                silent.add(client);
            }
        }
        return silent;
    }

    /// Has all clients read their keys a last time.
    ///
    /// @return the clients that did not read all
    List<ClientProgram> readAll(Duration limit) {
        all.forEach(ClientProgram::read);
        Cluster.await(limit, POLL, () -> all.stream().allMatch(Clients::hasRead));
        return all.stream().filter(client -> !hasRead(client)).toList();
    }

    private static boolean hasRead(ClientProgram client) {
        return client.view().reads() >= KEYS;
    }

    @Override
    public void close() {
        all.forEach(ClientProgram::close);
    }
}
