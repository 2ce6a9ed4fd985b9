// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import dev.dunlin.backup.run.BackupException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/// One client of a bucket in memory. Each of its requests passes a [Network], which may delay, repeat or fail it.
public class MemoryStore implements Store {
    /// What the clients share.
    public static final class Bucket {
        public final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

        /// The objects that a write has given other bytes.
        public final List<String> replaced = new ArrayList<>();

        public volatile StoreProbe.Conditions conditions = StoreProbe.Conditions.ENFORCED;
        public volatile boolean deletes = true;
    }

    /// What a request does when it arrives.
    @FunctionalInterface
    public interface Request<T> {
        T arrive() throws IOException;
    }

    /// The way to the bucket.
    public interface Network {
        default <T> T send(String verb, Request<T> request) throws IOException {
            return request.arrive();
        }
    }

    private final Bucket bucket;
    private final Network network;

    public MemoryStore(Bucket bucket) {
        this(bucket, new Network() {});
    }

    public MemoryStore(Bucket bucket, Network network) {
        this.bucket = bucket;
        this.network = network;
    }

    @Override
    public String address(String path) {
        return ("memory/" + path).replaceFirst("/$", "");
    }

    @Override
    public NavigableMap<String, Long> list(String folder) throws IOException {
        return network.send("LIST", () -> entries(folder));
    }

    private NavigableMap<String, Long> entries(String folder) {
        var entries = new TreeMap<String, Long>();
        for (var object : bucket.objects.subMap(folder, folder + Character.MAX_VALUE).entrySet()) {
            String name = object.getKey().substring(folder.length());
            entries.put(
                    name.contains("/") ? name.substring(0, name.indexOf('/') + 1) : name,
                    (long) object.getValue().length);
        }
        return entries;
    }

    @Override
    public InputStream read(String path) throws IOException {
        return new ByteArrayInputStream(
                network.send("GET", () -> Optional.ofNullable(bucket.objects.get(path)))
                        .orElseThrow(() -> new NoSuchFileException(path)));
    }

    @Override
    public Upload write(String path) {
        throw new UnsupportedOperationException("tests write whole objects");
    }

    @Override
    public Creation create(String path, byte[] content) throws IOException {
        return network.send(
                "PUT",
                () ->
                        switch (bucket.conditions) {
                            case REFUSED -> Creation.UNSUPPORTED;
                            case IGNORED -> store(path, content);
                            case ENFORCED ->
                                    bucket.objects.containsKey(path)
                                            ? Creation.EXISTS
                                            : store(path, content);
                        });
    }

    @Override
    public void put(String path, byte[] content) throws IOException {
        network.send("PUT", () -> store(path, content));
    }

    private Creation store(String path, byte[] content) {
        byte[] before = bucket.objects.put(path, content);
        if (before != null && !Arrays.equals(before, content)) {
            bucket.replaced.add(path);
        }
        return Creation.CREATED;
    }

    @Override
    public void deleteFile(String path) throws IOException {
        if (!bucket.deletes) {
            throw new BackupException(
                    BackupException.Kind.DENIED, "cannot delete " + path, "allow it");
        }
        network.send("DELETE", () -> bucket.objects.remove(path) != null);
    }

    @Override
    public void delete(String folder, Predicate<String> names) throws IOException {
        for (String name : list(folder).keySet().stream().filter(names).toList()) {
            deleteFile(folder + name);
        }
    }

    @Override
    public void close() {}
}
