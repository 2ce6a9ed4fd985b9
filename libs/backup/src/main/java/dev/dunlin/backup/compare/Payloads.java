// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.ArrayElements;
import dev.dunlin.formats.rdb.DumpPayload;
import dev.dunlin.formats.rdb.FieldTtlTrailer;
import dev.dunlin.formats.rdb.LongString;
import dev.dunlin.formats.rdb.PayloadReader;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.formats.rdb.StreamEntries;
import dev.dunlin.formats.rdb.StreamPart;
import dev.dunlin.formats.rdb.VectorElements;
import dev.dunlin.formats.rdb.VectorSetFormat;
import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.formats.sketch.TopKLayout;
import io.netty.buffer.ByteBuf;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Makes the [Fingerprint] of a DUMP payload. [PartReader] must come to the same result.
///
/// Thread: one at a time.
final class Payloads implements Closeable {
    private static final int SHARED_BYTES = 256 << 10;
    private static final RdbLimits LIMITS =
            new RdbLimits(RdbLimits.STRING_BYTES_MAX, 1, true, true);

    /// Offsets in the third blob of an element, see [VectorSetFormat].
    private static final int QUANTIZATION = 10;

    private static final int MEASURES = VectorSetFormat.SET_BYTES + Long.BYTES;
    private static final int VECTOR = MEASURES + 2 * Float.BYTES + 1;

    private final ByteBuf shared = MappedBuffer.allocate(SHARED_BYTES);

    /// {@return the fingerprint} If the payload cannot be decoded, that is one of its bytes, with a doubt.
    Fingerprint of(byte[] payload, long horizonMs) throws IOException {
        ByteBuf memory =
                payload.length <= SHARED_BYTES
                        ? shared.clear().retain()
                        : MappedBuffer.allocate(payload.length);
        long address = memory.writeBytes(payload).memoryAddress();
        var reader = new PayloadReader(address, payload.length, true);
        String doubt;
        try {
            reader.sum(payload.length);
            reader.onRepair(true, _ -> {});
            if (reader.isIntact() || reader.hasNoChecksum()) {
                RdbValue value = reader.open(LIMITS);
                if (!(value instanceof RdbValue.Opaque)) {
                    var fingerprint = new Fingerprint(horizonMs);
                    add(value, address, payload.length, fingerprint);
                    return fingerprint;
                }
                doubt = "Dunlin does not know the format of its module";
            } else {
                doubt = "its DUMP payload has a wrong checksum";
            }
        } catch (RdbFormatException e) {
            doubt = "its DUMP payload cannot be read: " + e.reason();
        } finally {
            reader.close();
            memory.release();
        }
        var bytes = new Fingerprint(horizonMs);
        bytes.add(
                Aspect.VALUE,
                ByteBuffer.wrap(
                        payload, 0, Math.max(0, payload.length - DumpPayload.FOOTER_BYTES)));
        bytes.doubt(doubt);
        return bytes;
    }

    private static void add(RdbValue value, long address, int bytes, Fingerprint to)
            throws IOException {
        switch (value) {
            case RdbValue.StringBytes string -> to.stringPiece(string.bytes());
            case LongString string -> {
                while (string.hasNext()) {
                    to.stringPiece(string.next());
                }
            }
            case RdbValue.HashPairs hash -> {
                Map<ByteBuffer, Long> times = trailer(address, bytes);
                while (hash.next()) {
                    long timeMs = times.getOrDefault(hash.field().view(), Reading.NEVER);
                    to.field(hash.field(), hash.value(), timeMs);
                }
            }
            case RdbValue.TimedHashPairs hash -> {
                while (hash.next()) {
                    long timeMs = hash.timeMs() == 0 ? Reading.NEVER : hash.timeMs();
                    to.field(hash.field(), hash.value(), timeMs);
                }
            }
            case RdbValue.ListElements list -> {
                while (list.next()) {
                    to.next(list.element());
                }
            }
            case RdbValue.SetMembers set -> {
                while (set.next()) {
                    to.member(set.member());
                }
            }
            case RdbValue.ScoredMembers set -> {
                while (set.next()) {
                    to.scored(set.member(), set.score());
                }
            }
            case ArrayElements array -> {
                to.fact("next", Long.toUnsignedString(array.nextInsertion()));
                while (array.next()) {
                    to.indexed(array.index(), array.value());
                }
            }
            case RdbValue.StreamParts stream -> {
                for (StreamPart part = stream.next(); part != null; part = stream.next()) {
                    add(part, to);
                }
            }
            case VectorElements vectors -> {
                while (vectors.next()) {
                    addVector(vectors, to);
                }
            }
            case RdbValue.Json document -> JsonTokens.add(document.text(), to);
            case RdbValue.Sketch sketch -> addSketch(sketch.bytes(), to);
            case RdbValue.Opaque _ -> throw new IllegalArgumentException("it has no elements");
        }
    }

    /// With `rdb-format common`, a Dunlin node has the field TTLs there.
    private static Map<ByteBuffer, Long> trailer(long address, int bytes) {
        Map<ByteBuffer, Long> times = new HashMap<>();
        var trailer = new FieldTtlTrailer(address, bytes);
        for (var ttl = trailer.next(address); ttl != null; ttl = trailer.next(address)) {
            times.put(Memory.buffer(ttl.field(), ttl.fieldBytes()), ttl.timeMs());
        }
        return times;
    }

    private static void add(StreamPart part, Fingerprint to) throws RdbFormatException {
        switch (part) {
            case StreamPart.Node node ->
                    StreamEntries.each(node, (ms, seq, words) -> to.entry(id(ms, seq), words));
            case StreamPart.Facts facts -> to.fact("last", id(facts.lastMs(), facts.lastSeq()));
            case StreamPart.Group group ->
                    to.group(Blob.of(group.name()), id(group.lastMs(), group.lastSeq()));
            case StreamPart.Pending pending -> {
                for (int i = 0; i < pending.deliveries().length; i++) {
                    to.deliveries(
                            Blob.of(pending.group()),
                            id(pending.ids()[2 * i], pending.ids()[2 * i + 1]),
                            pending.deliveries()[i]);
                }
            }
            case StreamPart.Consumer consumer ->
                    to.consumer(Blob.of(consumer.group()), Blob.of(consumer.name()));
            case StreamPart.Owned owned ->
                    addPending(owned.group(), Blob.of(owned.consumer()), owned.ids(), to);
            case StreamPart.Released released ->
                    addPending(released.group(), Blob.EMPTY, released.ids(), to);
            // Each server forgets these ids by its own clock, and no command lists them.
            case StreamPart.IdempotencyLimits _,
                    StreamPart.IdempotentId _,
                    StreamPart.IdempotencyCounts _ -> {}
        }
    }

    private static void addPending(byte[] group, Blob consumer, long[] ids, Fingerprint to) {
        for (int i = 0; i < ids.length; i += 2) {
            to.pending(Blob.of(group), id(ids[i], ids[i + 1]), consumer);
        }
    }

    private static String id(long ms, long seq) {
        return Long.toUnsignedString(ms) + "-" + Long.toUnsignedString(seq);
    }

    /// The graph is left out, because each server draws its own.
    private static void addVector(VectorElements vectors, Fingerprint to) {
        List<Blob> parts = vectors.element();
        ByteBuffer body = parts.getLast().view();
        int vectorBytes = VectorSetFormat.vectorBytes(body.get(QUANTIZATION), body.getInt(0));
        to.add(
                Aspect.VALUE,
                parts.getFirst().view(),
                parts.get(1).view(),
                body.slice(0, QUANTIZATION + 1));
        to.add(
                Aspect.VECTORS,
                parts.getFirst().view(),
                body.slice(MEASURES, 2 * Float.BYTES),
                body.slice(VECTOR, vectorBytes));
    }

    private static void addSketch(Blob sketch, Fingerprint to) {
        ByteBuffer fields = sketch.view();
        if (SketchType.ofCode(fields.get(0)) != SketchType.TOP_K) {
            to.member(sketch);
            return;
        }
        long cellsBytes = fields.getLong(SketchType.FIRST + 8 * TopKLayout.CELLS_BYTES);
        int leaders = TopKLayout.CELLS + (int) cellsBytes + Long.BYTES;
        int names = leaders + (int) fields.getLong(leaders - Long.BYTES);
        // In these bytes, Redis has pointers and padding.
        for (int at = leaders; at < names; at += TopKLayout.LEADER_BYTES) {
            fields.putLong(at + TopKLayout.RANDOM, 0).putInt(at + TopKLayout.COUNT + 4, 0);
        }
        to.add(Aspect.VALUE, fields.slice(0, TopKLayout.CELLS));
        to.add(Aspect.TOP_K_COUNTS, fields);
    }

    @Override
    public void close() {
        shared.release();
    }
}
