// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.load.write.DeferredExpiry;
import dev.dunlin.base.Digests;
import dev.dunlin.formats.memory.Blob;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Reduces a value to 128 bits for each [Aspect].
///
/// Each element is hashed alone, and the hashes are added. So the result depends neither on the encoding, nor on the
/// order in which a server returns the elements, nor on whether they come from DUMP or from commands.
///
/// Thread: one at a time.
final class Fingerprint {
    record Sum(long high, long low) {
        Sum plus(Sum other) {
            return new Sum(high + other.high, low + other.low);
        }
    }

    private final MessageDigest digest = Digests.sha256();
    private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);
    private final Map<Aspect, Sum> sums = new EnumMap<>(Aspect.class);
    private final long horizonMs;
    private long position;
    private boolean isString;
    private boolean shifted;
    private boolean hasExpiredField;
    private String doubt = "";

    /// @param horizonMs fields that expire up to this Unix time are left out, because one side may have removed them
    Fingerprint(long horizonMs) {
        this.horizonMs = horizonMs;
    }

    static Blob blob(Object text) {
        return Blob.of(text.toString().getBytes(ISO_8859_1));
    }

    /// Adds the next piece of a string. A string that is as short as a HyperLogLog must come in one piece.
    void stringPiece(byte[] piece) {
        byte[] registers = isString ? null : HyperLogLogs.registers(piece);
        if (!isString) {
            digest.update((byte) (registers == null ? 0 : 1));
        }
        digest.update(registers == null ? piece : registers);
        isString = true;
    }

    /// Adds the next of the elements whose order counts.
    void next(Blob element) {
        indexed(position++, element);
    }

    void indexed(long index, Blob element) {
        put(index).put(element).end(Aspect.VALUE);
    }

    void member(Blob member) {
        put(member).end(Aspect.VALUE);
    }

    /// Some encodings store -0 as 0.
    void scored(Blob member, double score) {
        indexed(Double.doubleToLongBits(score + 0.0), member);
    }

    /// @param expiresMs Unix time, or [Reading#NEVER]
    void field(Blob field, Blob value, long expiresMs) {
        long realMs = real(expiresMs);
        if (realMs <= horizonMs) {
            hasExpiredField = true;
            return;
        }
        put(field).put(value).end(Aspect.VALUE);
        if (realMs != Reading.NEVER) {
            put(field).put(realMs).end(Aspect.FIELD_TTLS);
        }
    }

    void entry(String id, List<Blob> words) {
        put(blob(id));
        words.forEach(this::put);
        end(Aspect.VALUE);
    }

    /// Adds a fact about the whole value, such as a stream's last id.
    void fact(String name, Object value) {
        put(blob(name)).put(blob(value)).end(Aspect.VALUE);
    }

    void group(Blob name, String lastId) {
        put(name).put(blob(lastId)).end(Aspect.GROUPS);
    }

    void consumer(Blob group, Blob name) {
        put(group).put(name).end(Aspect.CONSUMERS);
    }

    /// @param consumer empty for an entry that XNACK has released
    void pending(Blob group, String id, Blob consumer) {
        put(group).put(blob(id)).put(consumer).end(Aspect.PENDING_ENTRIES);
    }

    void deliveries(Blob group, String id, long count) {
        put(group).put(blob(id)).put(count).end(Aspect.DELIVERY_COUNTS);
    }

    /// Adds one element of a type that has no method here.
    void add(Aspect aspect, ByteBuffer... parts) {
        for (ByteBuffer part : parts) {
            put(part);
        }
        end(aspect);
    }

    /// Says why a difference in the value proves nothing.
    void doubt(String reason) {
        doubt = reason;
    }

    /// @param expiry as the server has stated it
    Reading.Value finish(String type, Reading.Expiry expiry, boolean large) {
        if (isString) {
            end(Aspect.VALUE);
        }
        long timeMs = real(expiry.timeMs());
        // A hash expires with its last field.
        return new Reading.Value(
                type,
                hasExpiredField && sums.isEmpty()
                        ? new Reading.Expiry(Math.min(timeMs, horizonMs), true)
                        : new Reading.Expiry(timeMs, expiry.exact()),
                Map.copyOf(sums),
                doubt,
                large,
                shifted);
    }

    private long real(long timeMs) {
        long realMs = DeferredExpiry.real(timeMs);
        shifted |= realMs != timeMs;
        return realMs;
    }

    private Fingerprint put(long value) {
        digest.update(number.putLong(0, value).array());
        return this;
    }

    private Fingerprint put(Blob bytes) {
        return put(bytes.view());
    }

    private Fingerprint put(ByteBuffer bytes) {
        put(bytes.remaining());
        digest.update(bytes);
        return this;
    }

    private void end(Aspect aspect) {
        ByteBuffer hash = ByteBuffer.wrap(digest.digest());
        sums.merge(aspect, new Sum(hash.getLong(), hash.getLong()), Sum::plus);
    }
}
