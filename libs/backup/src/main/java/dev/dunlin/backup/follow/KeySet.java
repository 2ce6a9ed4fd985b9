// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.follow;

import dev.dunlin.backup.run.ScratchFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/// A set of keys in a file, so that its size costs no memory. It holds 63 bits of a salted hash of each key.
///
/// The file is an array of buckets, and the low bits of a hash choose one. It doubles when a bucket is full.
///
/// Thread: any.
public final class KeySet implements Closeable {
    private static final int BUCKET_BYTES = 1024;
    private static final long FREE = 0;

    private final ScratchFile file;
    private final MessageDigest digest;
    private final long salt = new SecureRandom().nextLong();
    private final ByteBuffer bucket = ByteBuffer.allocate(BUCKET_BYTES);
    private long buckets = 1;

    public KeySet(Path scratch) throws IOException {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
        file = new ScratchFile(scratch);
        write(0, bucket);
    }

    /// {@return whether the key is new}
    public synchronized boolean add(int database, byte[] key) throws IOException {
        long hash = hash(database, key);
        while (true) {
            long index = read(hash);
            if (find(hash) >= 0) {
                return false;
            }
            int free = find(FREE);
            if (free >= 0) {
                write(index, bucket.putLong(free, hash));
                return true;
            }
            grow();
        }
    }

    public synchronized boolean contains(int database, byte[] key) throws IOException {
        long hash = hash(database, key);
        read(hash);
        return find(hash) >= 0;
    }

    public synchronized void remove(int database, byte[] key) throws IOException {
        long hash = hash(database, key);
        long index = read(hash);
        int place = find(hash);
        if (place >= 0) {
            write(index, bucket.putLong(place, FREE));
        }
    }

    /// The highest bit is set, so no hash looks free.
    private long hash(int database, byte[] key) {
        digest.update(
                ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                        .putLong(salt)
                        .putInt(database)
                        .array());
        return ByteBuffer.wrap(digest.digest(key)).getLong() | Long.MIN_VALUE;
    }

    /// {@return where the bucket that was read has this hash; negative if nowhere}
    private int find(long hash) {
        for (int place = 0; place < BUCKET_BYTES; place += Long.BYTES) {
            if (bucket.getLong(place) == hash) {
                return place;
            }
        }
        return -1;
    }

    private void grow() throws IOException {
        for (long index = 0; index < buckets; index++) {
            read(index);
            var moved = ByteBuffer.allocate(BUCKET_BYTES);
            for (int place = 0; place < BUCKET_BYTES; place += Long.BYTES) {
                if ((bucket.getLong(place) & buckets) != 0) {
                    moved.putLong(bucket.getLong(place));
                    bucket.putLong(place, FREE);
                }
            }
            write(index, bucket);
            write(index + buckets, moved);
        }
        buckets *= 2;
    }

    /// Reads the bucket of a hash. {@return its index}
    private long read(long hash) throws IOException {
        long index = hash & (buckets - 1);
        file.read(index * BUCKET_BYTES, (index + 1) * BUCKET_BYTES)
                .readNBytes(bucket.array(), 0, BUCKET_BYTES);
        return index;
    }

    private void write(long index, ByteBuffer content) throws IOException {
        file.write(index * BUCKET_BYTES, content.array(), content.arrayOffset(), BUCKET_BYTES);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
