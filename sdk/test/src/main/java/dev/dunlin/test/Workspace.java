// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The ports and the temporary directory of some nodes.
///
/// Thread: any.
final class Workspace implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Workspace.class);
    private static final int ID_BYTES = 20;

    private final Path root;
    private final List<ReservedPort> ports = new ArrayList<>();
    private final List<Place> places = new ArrayList<>();

    /// For nodes that are never closed. It does not stop them, because the hooks of others, such as Spring, may still need them.
    private final Thread atExit = new Thread(this::deleteFiles, "dunlin-test-files");

    private Workspace(Path root) {
        this.root = root;
    }

    static Workspace create(Layout layout) {
        Workspace workspace = null;
        try {
            workspace = new Workspace(Files.createTempDirectory("dunlin-test-"));
            workspace.fill(layout);
            return workspace;
        } catch (IOException e) {
            if (workspace != null) {
                workspace.close();
            }
            throw new UncheckedIOException(
                    "cannot get ports, and a directory in java.io.tmpdir: " + e, e);
        }
    }

    private void fill(Layout layout) throws IOException {
        Runtime.getRuntime().addShutdownHook(atExit);
        for (int i = 0; i < layout.nodes(); i++) {
            int port = reserve();
            Path directory = Files.createDirectory(root.resolve("node-" + port));
            places.add(new Place(directory, port, layout.clustered() ? reserve() : 0));
        }
        if (layout.clustered()) {
            List<String> ids = Stream.generate(Workspace::newId).limit(places.size()).toList();
            for (int i = 0; i < places.size(); i++) {
                Files.writeString(
                        places.get(i).directory().resolve("nodes.conf"),
                        layout.nodesConf(places, ids, i));
            }
        }
    }

    private static String newId() {
        var bytes = new byte[ID_BYTES];
        ThreadLocalRandom.current().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private int reserve() throws IOException {
        ports.add(ReservedPort.any());
        return ports.getLast().number();
    }

    List<Place> places() {
        return places;
    }

    @Override
    public void close() {
        ports.forEach(ReservedPort::close);
        deleteFiles();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException ending) {
            LOG.debug("closed while the JVM ends", ending);
        }
    }

    private synchronized void deleteFiles() {
        if (Files.notExists(root)) {
            return;
        }
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList().reversed()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("temporary files are left directory={} reason=\"{}\"", root, e.toString());
        }
    }
}
