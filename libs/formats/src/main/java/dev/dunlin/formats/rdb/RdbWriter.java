// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.codec.Crc64;
import dev.dunlin.formats.memory.MappedBuffer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.Locale;

/// Writes an RDB file in slices. Its version is 10, which Redis loads since 7.0, unless it has field TTLs.
///
/// Records are written to a buffer. Whenever [#bufferedBytes] is large enough, the caller takes the buffer and continues with a
/// new one. So a snapshot is written a few entries at a time, the file is never completely in memory, and nothing here blocks.
///
/// ```
/// header, aux..., function...
/// selectDb, resizeDb, (entry... value)...       for each database that is not empty
/// end
/// ```
///
/// An entry is `beginEntry`, which writes expiry, type and key, and then the value without its type, written with [#values] into
/// [#out]. A long value may be split between any two calls: take the buffer, and continue in the next [#out].
///
/// The caller must make sure that the file is valid: each key only once in its database, and no collection without elements.
///
/// Thread: one. Owns the current buffer until it is taken.
public final class RdbWriter implements AutoCloseable {
    /// The version that is written.
    public static final int VERSION = 10;

    /// The version of data with [RdbType#HASH_METADATA]. An older server then refuses it by its
    /// version, and does not report it as corrupt.
    static final int VERSION_WITH_FIELD_TTLS = 12;

    /// The version of data with [RdbType#ARRAY] or [RdbType#STREAM_5], which is that of Redis 8.8.
    static final int VERSION_REDIS_8_8 = 14;

    /// What follows the end record of the file.
    public enum Trailer {
        /// The checksum, computed as buffers are taken.
        CHECKSUM,
        /// Eight zero bytes, which say that there is no checksum (`rdbchecksum no`).
        ZERO,
        /// Nothing: another thread writes the buffers to disk, computes the checksum, and appends its eight bytes ([Crc64]).
        LEFT_TO_CONSUMER
    }

    private final ByteBufAllocator allocator;
    private final int sliceBytes;
    private final Trailer trailer;
    private final RdbEncoder values;

    /// Allocated with the header, so that creating a writer cannot fail for lack of memory.
    private ByteBuf out = Unpooled.EMPTY_BUFFER;

    private long crc = Crc64.START;
    private long takenBytes;

    /// @param sliceBytes initial size of each buffer, which grows when a string needs more
    /// @param compress whether long strings are compressed (`rdbcompression`)
    public RdbWriter(
            ByteBufAllocator allocator, int sliceBytes, boolean compress, Trailer trailer) {
        this.allocator = allocator;
        this.sliceBytes = sliceBytes;
        this.trailer = trailer;
        this.values = new RdbEncoder(compress);
    }

    /// {@return the encoder for values, which must be given [#out]}
    public RdbEncoder values() {
        return values;
    }

    /// {@return the buffer that is being filled; another one after each [#take]}
    public ByteBuf out() {
        return out;
    }

    /// Same as [#out], but the buffer takes a value of any length without growing; see [MappedBuffer].
    public ByteBuf outForLongValue() {
        if (!(out instanceof MappedBuffer)) {
            ByteBuf longer = MappedBuffer.longest().writeBytes(out);
            out.release();
            out = longer;
        }
        return out;
    }

    /// {@return how many bytes [#take] would return now}
    public int bufferedBytes() {
        return out.readableBytes();
    }

    /// {@return the size of the file so far}
    public long fileBytes() {
        return takenBytes + out.readableBytes();
    }

    /// {@return the buffer filled so far, which the caller now owns and must release}
    public ByteBuf take() {
        ByteBuf taken = out;
        out = allocator.directBuffer(sliceBytes);
        sum(taken);
        takenBytes += taken.readableBytes();
        return taken;
    }

    /// Writes the first bytes of the file.
    public void header() {
        header(VERSION);
    }

    /// Same as [#header()], for a file with [RdbType#HASH_METADATA].
    public void headerWithFieldTtls() {
        header(VERSION_WITH_FIELD_TTLS);
    }

    /// Same as [#header()], for a file with [RdbType#ARRAY] or [RdbType#STREAM_5].
    public void headerOfRedis88() {
        header(VERSION_REDIS_8_8);
    }

    /// Same as [#header()], for a file that may have [RdbType#HASH_TIMED_VALKEY].
    public void headerOfValkey() {
        begin(RdbReader.MAGIC_VALKEY);
    }

    private void header(int version) {
        begin(String.format(Locale.ROOT, "REDIS%04d", version));
    }

    private void begin(String magic) {
        out = allocator.directBuffer(sliceBytes);
        out.writeCharSequence(magic, ISO_8859_1);
    }

    /// Writes an auxiliary field; names and values are one byte per char.
    public void aux(String name, String value) {
        out.writeByte(RdbOpcode.AUX);
        text(name);
        text(value);
    }

    /// Writes an auxiliary field into a buffer that will be copied.
    public static void aux(RdbEncoder values, ByteBuf out, String name, byte[] value) {
        out.writeByte(RdbOpcode.AUX);
        values.string(out, name.getBytes(ISO_8859_1), 0, name.length());
        values.string(out, value, 0, value.length);
    }

    /// Writes a fact that is a number.
    public void aux(String name, long value) {
        out.writeByte(RdbOpcode.AUX);
        text(name);
        values.string(out, value);
    }

    /// Writes the source text of a function library.
    public void function(byte[] source) {
        out.writeByte(RdbOpcode.FUNCTION);
        values.string(out, source, 0, source.length);
    }

    /// Says which database the entries that follow belong to.
    public void selectDb(int db) {
        selectDb(values, out, db);
    }

    /// Same as [#selectDb(int)], but writes into a buffer that will be copied.
    public static void selectDb(RdbEncoder values, ByteBuf out, int db) {
        out.writeByte(RdbOpcode.SELECT_DB);
        values.length(out, db);
    }

    /// Says how many entries follow in this database, and how many of them have an expiry; may be an estimate.
    public void resizeDb(long keys, long keysWithExpiry) {
        out.writeByte(RdbOpcode.RESIZE_DB);
        values.length(out, keys);
        values.length(out, keysWithExpiry);
    }

    /// Begins an entry of any type: expiry, type, key. The value without its type follows.
    ///
    /// @param expireAtMs Unix time in milliseconds, or [RdbRecord.Entry#NEVER]
    public void beginEntry(RdbType type, long key, int keyBytes, long expireAtMs) {
        beginEntry(values, out, type, key, keyBytes, expireAtMs);
    }

    /// Same as [#beginEntry(RdbType, long, int, long)], but writes into a buffer that will be copied.
    public static void beginEntry(
            RdbEncoder values, ByteBuf out, RdbType type, long key, int keyBytes, long expireAtMs) {
        beginEntry(out, type, expireAtMs);
        values.string(out, key, keyBytes);
    }

    /// Same as [#beginEntry(RdbType, long, int, long)], but with the key in an array.
    public void beginEntry(RdbType type, byte[] key, long expireAtMs) {
        beginEntry(out, type, expireAtMs);
        values.string(out, key, 0, key.length);
    }

    /// Writes how long the next key has been idle. Must be called before [#beginEntry].
    public static void idleSeconds(RdbEncoder values, ByteBuf out, long seconds) {
        out.writeByte(RdbOpcode.IDLE);
        values.length(out, seconds);
    }

    /// Writes how often the next key is accessed, as a counter of 0 to 255. Must be called before [#beginEntry].
    public static void frequency(ByteBuf out, int counter) {
        out.writeByte(RdbOpcode.FREQUENCY);
        out.writeByte(counter);
    }

    /// Writes the end of the file. Nothing may follow but the last [#take].
    public void end() {
        out.writeByte(RdbOpcode.EOF);
        switch (trailer) {
            case CHECKSUM -> {
                sum(out);
                out.writeLongLE(crc);
            }
            case ZERO -> out.writeLongLE(0);
            case LEFT_TO_CONSUMER -> {}
        }
    }

    /// Releases the current buffer; after the last [#take] it is empty.
    @Override
    public void close() {
        out.release();
    }

    private static void beginEntry(ByteBuf out, RdbType type, long expireAtMs) {
        if (expireAtMs != RdbRecord.Entry.NEVER) {
            out.writeByte(RdbOpcode.EXPIRE_AT_MS);
            out.writeLongLE(expireAtMs);
        }
        out.writeByte(type.code());
    }

    private void text(String text) {
        byte[] bytes = text.getBytes(ISO_8859_1);
        values.string(out, bytes, 0, bytes.length);
    }

    private void sum(ByteBuf buffer) {
        if (trailer == Trailer.CHECKSUM) {
            crc = Crc64.update(crc, buffer, buffer.readerIndex(), buffer.readableBytes());
        }
    }
}
