// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.resp.DoubleText;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.array.ArrayCursor;
import dev.dunlin.store.value.array.ArrayValue;
import dev.dunlin.store.value.collection.HashValue;
import dev.dunlin.store.value.collection.ListValue;
import dev.dunlin.store.value.sketch.TDigest;
import dev.dunlin.store.value.stream.StreamCursor;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamValue;
import dev.dunlin.store.value.vector.VectorSetValue;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// DEBUG DIGEST: a fingerprint of the data that does not depend on how it is stored, so that two servers can be compared.
///
/// Data with an order is hashed in that order; data without one is combined with exclusive or. The method is that of Redis, so
/// both have the same fingerprint for the same data.
///
/// Thread: owned by the node's loop; one object per command.
public final class DataSetDigest {
    private static final int SLICE_BYTES = 64 * 1024;
    private static final int BYTES = 20;
    private static final int TYPE_STRING = 0;
    private static final int TYPE_SET = 2;
    private static final int TYPE_LIST = 1;
    private static final int TYPE_SORTED_SET = 3;
    private static final int TYPE_HASH = 4;
    private static final int TYPE_ARRAY = 7;
    private static final int TYPE_STREAM = 6;
    private static final int TYPE_MODULE = 5;
    private static final byte[] EXPIRES = "!!expire!!".getBytes(US_ASCII);
    private static final byte[] FIELD_EXPIRES = "!!hexpire!!".getBytes(US_ASCII);

    private static final byte[] EMPTY_INDEX = "(null)".getBytes(US_ASCII);
    private static final long EMPTY_INDEXES_MAX = 100_000;

    private final Keyspace keyspace;
    private final Values values;
    private final MessageDigest sha1;

    public DataSetDigest(Keyspace keyspace, Values values) {
        this.keyspace = keyspace;
        this.values = values;
        try {
            this.sha1 = MessageDigest.getInstance("SHA-1");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-1", e);
        }
    }

    /// {@return the fingerprint of all keys of all databases, in hexadecimal}
    public String all() {
        byte[] all = new byte[BYTES];
        for (int i = 0; i < keyspace.databases(); i++) {
            Database database = keyspace.database(i);
            if (database.size() > 0) {
                mix(all, number(i));
                database.forEach(ref -> xor(all, ofKey(ref)));
            }
        }
        return HexFormat.of().formatHex(all);
    }

    private byte[] ofKey(int ref) {
        long entry = keyspace.allocator().address(ref);
        byte[] digest = new byte[BYTES];
        mix(digest, new Native(Entry.key(entry), Entry.keyBytes(entry)));
        addValue(digest, ref);
        return digest;
    }

    /// {@return the fingerprint of one value and of whether it expires, in hexadecimal}
    String ofValue(int ref) {
        byte[] digest = new byte[BYTES];
        if (ref != CommandContext.MISSING) {
            addValue(digest, ref);
        }
        return HexFormat.of().formatHex(digest);
    }

    private void addValue(byte[] digest, int ref) {
        long entry = keyspace.allocator().address(ref);
        if (ValueKind.isString(Entry.kind(entry))) {
            mix(digest, number(TYPE_STRING));
            mix(digest, new Native(Entry.value(entry), Entry.valueBytes(entry)));
        } else if (ValueKind.isHash(Entry.kind(entry))) {
            mix(digest, number(TYPE_HASH));
            values.hashes()
                    .open(ref)
                    .forEach(entryPair -> {
                        byte[] pair = new byte[BYTES];
                        mix(pair, new Native(entryPair.fieldAddress(), entryPair.fieldBytes()));
                        mix(pair, new Native(entryPair.valueAddress(), entryPair.valueBytes()));
                        if (entryPair.timeMs() != HashValue.NO_TIME) {
                            xor(pair, FIELD_EXPIRES);
                        }
                        xor(digest, pair);
                    });
        } else if (ValueKind.isSet(Entry.kind(entry))) {
            mix(digest, number(TYPE_SET));
            values.sets()
                    .open(ref)
                    .forEach(member -> xor(digest, new Native(member.address(), member.bytes())));
        } else if (ValueKind.isList(Entry.kind(entry))) {
            mix(digest, number(TYPE_LIST));
            ListValue list = values.lists().open(ref);
            for (boolean there = list.seek(0); there; there = list.next()) {
                list.show();
                mix(digest, new Native(list.elementAddress(), list.elementBytes()));
            }
        } else if (ValueKind.isSortedSet(Entry.kind(entry))) {
            mix(digest, number(TYPE_SORTED_SET));
            values.sortedSets()
                    .open(ref)
                    .forEach(element -> {
                        byte[] pair = new byte[BYTES];
                        mix(pair, new Native(element.memberAddress(), element.memberBytes()));
                        mix(pair, DoubleText.of(element.score()));
                        xor(digest, pair);
                    });
        } else if (ValueKind.isStream(Entry.kind(entry))) {
            mix(digest, number(TYPE_STREAM));
            addEntries(digest, values.streams().open(ref));
        } else if (ValueKind.isArray(Entry.kind(entry))) {
            mix(digest, number(TYPE_ARRAY));
            addElements(digest, values.arrays().open(ref));
        } else if (Entry.kind(entry) == ValueKind.SKETCH) {
            mix(digest, number(TYPE_MODULE));
            if (ValueKind.sketchType(entry) == SketchType.T_DIGEST) {
                addNodes(digest, ref);
            } else {
                mix(digest, new Native(Entry.value(entry), Entry.valueBytes(entry)));
            }
        } else if (Entry.kind(entry) == ValueKind.VECTOR_SET) {
            mix(digest, number(TYPE_MODULE));
            addVectors(digest, values.vectorSets().open(ref));
        } else {
            throw Invariant.broken("kind " + Entry.kind(entry));
        }
        if (Entry.expires(entry)) {
            xor(digest, EXPIRES);
        }
    }

    /// Redis mixes in a word for each empty index. That could take years, so an array with very many of them mixes in its indexes.
    private void addElements(byte[] digest, ArrayValue array) {
        boolean sparse =
                Long.compareUnsigned(array.length() - array.count(), EMPTY_INDEXES_MAX) > 0;
        long expected = 0;
        for (ArrayCursor cursor = array.range(0, ArrayValue.INDEX_MAX); cursor.next(); expected++) {
            if (sparse) {
                mix(digest, Long.toUnsignedString(cursor.index()).getBytes(US_ASCII));
            }
            for (; !sparse && expected < cursor.index(); expected++) {
                mix(digest, EMPTY_INDEX);
            }
            mix(digest, new Native(cursor.address(), cursor.bytes()));
        }
    }

    /// A t-digest counts as queries and files see it, whether or not its new nodes are merged yet.
    private void addNodes(byte[] digest, int ref) {
        long entry = keyspace.allocator().address(ref);
        HeapRoom.require(3L * Entry.valueBytes(entry));
        TDigest.Nodes nodes = TDigest.merged(Entry.value(entry));
        var numbers = ByteBuffer.allocate(Double.BYTES * (3 + 2 * nodes.means().length));
        // The length stands for the compression.
        numbers.asDoubleBuffer()
                .put(Entry.valueBytes(entry))
                .put(nodes.min())
                .put(nodes.max())
                .put(nodes.means())
                .put(nodes.weights());
        mix(digest, numbers.array());
    }

    private void addVectors(byte[] digest, VectorSetValue set) {
        byte[] all = new byte[BYTES];
        byte[] shape = new byte[BYTES];
        mix(shape, Integer.toString(set.size()).getBytes(US_ASCII));
        mix(shape, Integer.toString(set.dimension()).getBytes(US_ASCII));
        xor(all, shape);
        set.forEach(element -> {
            byte[] of = new byte[BYTES];
            mix(of, new Native(set.vectorAddress(element), set.vectorBytes()));
            mix(of, new Native(set.nameAddress(element), set.nameBytes(element)));
            int attributeBytes = set.attributeBytes(element);
            if (attributeBytes > 0) {
                mix(of, new Native(set.attributeAddress(element), attributeBytes));
            }
            xor(all, of);
        });
        xor(digest, all);
    }

    private void addEntries(byte[] digest, StreamValue stream) {
        StreamCursor entries =
                stream.cursor()
                        .forward(
                                stream.address(), new StreamId().setMin(), new StreamId().setMax());
        while (entries.next()) {
            String id =
                    Long.toUnsignedString(entries.ms())
                            + "."
                            + Long.toUnsignedString(entries.seq());
            mix(digest, id.getBytes(US_ASCII));
            for (long i = entries.fieldCount(); i > 0; i--) {
                entries.nextField();
                mix(digest, new Native(entries.fieldAddress(), entries.fieldBytes()));
                mix(digest, new Native(entries.valueAddress(), entries.valueBytes()));
            }
        }
    }

    /// Combines with the hash of `bytes`; the order of calls does not matter.
    private void xor(byte[] digest, byte[] bytes) {
        sha1.update(bytes);
        xorPending(digest);
    }

    /// Bytes in native memory, which may be more than the Java heap holds.
    private record Native(long address, int bytes) {}

    private void xor(byte[] digest, Native value) {
        byte[] slice = new byte[Math.min(value.bytes, SLICE_BYTES)];
        for (long at = 0; at < value.bytes; at += slice.length) {
            int bytes = (int) Math.min(slice.length, value.bytes - at);
            Memory.copyOut(value.address + at, slice, 0, bytes);
            sha1.update(slice, 0, bytes);
        }
        xorPending(digest);
    }

    private void mix(byte[] digest, Native value) {
        xor(digest, value);
        System.arraycopy(sha1.digest(digest), 0, digest, 0, BYTES);
    }

    private void xorPending(byte[] digest) {
        byte[] hash = sha1.digest();
        for (int i = 0; i < BYTES; i++) {
            digest[i] ^= hash[i];
        }
    }

    /// Same as [#xor], but the order of calls matters.
    private void mix(byte[] digest, byte[] bytes) {
        xor(digest, bytes);
        System.arraycopy(sha1.digest(digest), 0, digest, 0, BYTES);
    }

    private static byte[] number(int value) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
    }
}
