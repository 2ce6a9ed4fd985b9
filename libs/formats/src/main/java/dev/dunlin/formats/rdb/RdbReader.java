// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import static dev.dunlin.base.advice.Advice.commandName;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.dunlin.base.Invariant;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads an RDB file of version 1 to 15, or of Valkey's versions 80 and 81, record by record,
/// from a source that may be endless, slow or hostile.
///
/// ```
/// REDIS0010 | fa aux.. | fe db | fb sizes | (fc expiry) type key value ... | ff | crc64
/// ```
///
/// Every error in the file leads to an [RdbFormatException], after which the reader must not be used any more. A length in the
/// file does not reserve memory: memory grows with the bytes that arrive, and is limited by [RdbLimits] for each string.
///
/// Long elements are kept in native memory until the next element or record is read, or the reader is closed.
///
/// Thread: one, which blocks when the source does. So it should not be the node's loop.
public final class RdbReader implements AutoCloseable {
    /// The first version with [HashTemplates].
    static final int VERSION_REDIS_8_10 = 15;

    /// The newest version of Redis that is read.
    public static final int VERSION_MAX = VERSION_REDIS_8_10;

    /// The first version with key metadata and with [RdbType#STREAM_4].
    static final int VERSION_REDIS_8_6 = 13;

    /// The version of Valkey 9, which has the types of version 11 and one more.
    static final int VERSION_VALKEY = 80;

    /// The version of Valkey 9.2. Only the records that it shares with [#VERSION_VALKEY] are read.
    private static final int VERSION_VALKEY_MAX = 81;

    /// Valkey 9.2 can compress a whole file, which then begins like this.
    private static final String MAGIC_COMPRESSED = "VCS";

    static final String MAGIC_VALKEY = "VALKEY0" + VERSION_VALKEY;
    private static final String FOR_NEWER_VERSION =
            "use a newer Dunlin, or try rdb-version-check relaxed, which loads it if all its records are known; it is a directive, and an option of "
                    + commandName("import")
                    + " and check-rdb";

    /// Size of the name and version that a file begins with.
    public static final int MAGIC_BYTES = 9;

    /// Size of the smallest entry: a type, an empty key and an empty string.
    private static final int ENTRY_BYTES_MIN = 3;

    private static final int FIRST_VERSION_WITH_CHECKSUM = 5;

    private final RdbInput input;
    private final RdbDecoder decoder;
    private final ValueParser values;
    private final HashTemplates templates;
    private final RdbLimits limits;

    private int version;

    /// The known version whose records the file has.
    private int layout;

    private int db;
    private long emptyKeysSkipped;
    private boolean ended;
    private boolean hasChecksum;

    private @Nullable RdbType currentType;

    /// The value that was returned last, which must be read to its end before the next record.
    private @Nullable RdbValue unread;

    private int payloadBytesMax;

    /// The value that was returned last, as far as it has been read, if it is kept for [#payload].
    private @Nullable ByteBuf kept;

    public RdbReader(RdbSource source, RdbLimits limits) {
        this.input = new RdbInput(source, limits.checksum());
        this.decoder = new RdbDecoder(input, limits);
        this.values = new ValueParser(decoder);
        this.templates = new HashTemplates(decoder, RdbDecoder.FILE_TEMPLATE_BYTES_MAX);
        this.limits = limits;
        onRepair(_ -> {});
    }

    /// Sets who is notified of repaired values, which happens while they are read.
    public void onRepair(Consumer<Repair> listener) {
        decoder.onRepair(
                true, what -> listener.accept(new Repair(requireNonNull(decoder.key()), what)));
    }

    /// {@return whether the current value needs a repair, as far as it was read} Its [#payload] is not repaired.
    public boolean hasRepaired() {
        return decoder.hasRepaired();
    }

    /// {@return whether a file that begins like this is an RDB file, of whatever version} A compressed file counts as
    /// one, so that the reader names its format.
    ///
    /// @param first its first [#MAGIC_BYTES] bytes, or all if it has fewer
    public static boolean isRdb(byte[] first) {
        String magic = new String(first, ISO_8859_1);
        return magic.startsWith("REDIS")
                || magic.startsWith("VALKEY")
                || magic.startsWith(MAGIC_COMPRESSED)
                || FileCompression.of(first) != null;
    }

    /// {@return whether a file that begins like this has a version that is newer than all known ones}
    public static boolean isNewer(byte[] first) {
        String magic = new String(first, ISO_8859_1);
        return (magic.matches("REDIS\\d{4}")
                        && Integer.parseInt(magic.substring("REDIS".length())) > VERSION_MAX)
                || (magic.matches("VALKEY\\d{3}")
                        && Integer.parseInt(magic.substring("VALKEY".length()))
                                > VERSION_VALKEY_MAX);
    }

    /// {@return whether payloads and files of this version can be read}
    static boolean reads(int version) {
        return version <= VERSION_MAX
                || (version >= VERSION_VALKEY && version <= VERSION_VALKEY_MAX);
    }

    /// {@return the known version as which a payload of this version is read} Valkey counts from 80 on.
    static int layoutOf(int version) {
        return version >= VERSION_VALKEY ? VERSION_VALKEY : Math.min(version, VERSION_MAX);
    }

    /// {@return the version of the file, or 0 before the first record was read}
    public int version() {
        return version;
    }

    /// {@return how many bytes of the file were read so far}
    public long offset() {
        return input.offset();
    }

    /// {@return how many keys can follow at most; 0 when the source does not say how much is left}
    public long keysLeftMax() {
        long bytes = input.remainingMax();
        return bytes == RdbSource.UNKNOWN ? 0 : bytes / ENTRY_BYTES_MIN;
    }

    /// {@return the key that was read last, whose value may be invalid; null when something else came after it}
    public byte @Nullable [] currentKey() {
        return decoder.key();
    }

    /// {@return the type of the value that was read last; null when something else came after it}
    public @Nullable RdbType currentType() {
        return currentType;
    }

    /// {@return whether the file ends with a checksum, which was then verified if the limits ask for it}
    public boolean hasChecksum() {
        return hasChecksum;
    }

    /// Makes [#payload] available for streams and values of modules, which commands cannot rebuild exactly.
    public void keepPayloads(int bytesMax) {
        payloadBytesMax = bytesMax;
    }

    /// Reads the rest of the current value.
    ///
    /// @return all of it as a [DumpPayload]; null when it is too long or was not kept
    public byte @Nullable [] payload() throws IOException {
        ByteBuf value = kept;
        if (unread != null) {
            unread.drain();
            unread = null;
        }
        dropPayload();
        if (value == null || value.maxWritableBytes() < DumpPayload.FOOTER_BYTES) {
            return null;
        }
        DumpPayload.seal(value, 0);
        return ByteBufUtil.getBytes(value);
    }

    /// Stops keeping the current value.
    public void dropPayload() {
        if (kept != null) {
            input.copyTo(null);
            kept = null;
        }
    }

    private void keepPayload(RdbType type) {
        switch (type) {
            case STREAM, STREAM_2, STREAM_3, STREAM_4, STREAM_5, MODULE -> {
                kept = Unpooled.buffer(1, payloadBytesMax).writeByte(type.code());
                input.copyTo(kept);
            }
            default -> {}
        }
    }

    /// Says that the current value was read and checked to its end, perhaps as one blob, so that [#next] need not skip its elements.
    void valueEnded() {
        unread = null;
    }

    /// See [ReaderMemory#retainStrings].
    List<ByteBuf> retainLongStrings() {
        return decoder.memory().retainStrings();
    }

    /// Frees native memory. The source stays open.
    @Override
    public void close() {
        decoder.memory().free();
    }

    /// Skips what is left of the previous value, and reads the next record.
    ///
    /// @throws RdbFormatException when the file is invalid
    /// @throws IOException when the source fails
    /// @throws Invariant.Broken after [RdbRecord.End]
    public RdbRecord next() throws IOException {
        if (ended) {
            throw Invariant.broken("the file has ended");
        }
        if (version == 0) {
            version = readMagic();
        }
        dropPayload();
        if (unread != null) {
            unread.drain();
            unread = null;
        }
        while (true) {
            RdbRecord record = readRecord();
            if (record != null) {
                return record;
            }
        }
    }

    /// {@return bytes that were read from the source after the end of the file, such as the end mark of a transfer;
    /// empty when called again}
    public byte[] unread() {
        return input.takeBuffered();
    }

    private int readMagic() throws IOException {
        byte[] first = input.readBytes(MAGIC_BYTES);
        String magic = new String(first, ISO_8859_1);
        if (magic.startsWith(MAGIC_COMPRESSED)) {
            throw new RdbFormatException(
                    input.offset(),
                    "Valkey has compressed the whole file, which Dunlin does not support",
                    "set rdbcompression yes on the source, and write the file again");
        }
        FileCompression compression = FileCompression.of(first);
        if (compression != null) {
            throw new RdbFormatException(
                    input.offset(),
                    "the file is compressed with " + compression,
                    "unpack it first");
        }
        if (magic.equals(MAGIC_VALKEY)
                || magic.equals("VALKEY0" + VERSION_VALKEY_MAX)
                || (limits.newerVersions() && magic.startsWith("VALKEY") && isNewer(first))) {
            layout = VERSION_VALKEY;
            return Integer.parseInt(magic.substring("VALKEY".length()));
        }
        if (magic.startsWith("VALKEY")) {
            String version = magic.substring("VALKEY".length()).replaceAll("[^0-9]", "?");
            String reason =
                    "RDB version "
                            + version
                            + " of Valkey cannot be read, only "
                            + VERSION_VALKEY
                            + " and "
                            + VERSION_VALKEY_MAX;
            throw !version.contains("?") && Integer.parseInt(version) > VERSION_VALKEY
                    ? new RdbFormatException(input.offset(), reason, FOR_NEWER_VERSION)
                    : input.corrupt(reason);
        }
        if (!magic.startsWith("REDIS")) {
            throw input.corrupt("not an RDB file: it does not start with REDIS");
        }
        int number = 0;
        for (char c : magic.substring("REDIS".length()).toCharArray()) {
            number = c >= '0' && c <= '9' && number >= 0 ? number * 10 + c - '0' : -1;
        }
        if (number > VERSION_MAX && !limits.newerVersions()) {
            throw new RdbFormatException(
                    input.offset(),
                    "RDB version "
                            + magic.substring("REDIS".length())
                            + " cannot be read, only 1 to "
                            + VERSION_MAX
                            + " (Redis 8.10)",
                    FOR_NEWER_VERSION);
        }
        if (number < 1) {
            throw input.corrupt(
                    "RDB version "
                            + magic.substring("REDIS".length()).replaceAll("[^0-9]", "?")
                            + " cannot be read, only 1 to "
                            + VERSION_MAX);
        }
        layout = Math.min(number, VERSION_MAX);
        return number;
    }

    /// {@return the next record, or null for one without a meaning here}
    private @Nullable RdbRecord readRecord() throws IOException {
        decoder.key(null);
        decoder.memory().free();
        currentType = null;
        int opcode = input.readByte();
        if (opcode == RdbOpcode.HASH_TEMPLATE && HashTemplates.existIn(layout)) {
            templates.readTemplate();
            return null;
        }
        return switch (opcode) {
            case RdbOpcode.AUX -> new RdbRecord.Aux(decoder.readText(), decoder.readText());
            case RdbOpcode.SELECT_DB -> readSelectDb();
            case RdbOpcode.RESIZE_DB ->
                    new RdbRecord.ResizeDb(
                            Math.max(0, decoder.readNumber()), Math.max(0, decoder.readNumber()));
            case RdbOpcode.SLOT_INFO -> {
                // Slot, keys, keys with expiry: hints, like those for a database.
                decoder.readNumber();
                decoder.readNumber();
                decoder.readNumber();
                yield null;
            }
            case RdbOpcode.ENTERPRISE_RAM_LRU, RdbOpcode.ENTERPRISE_SLOT -> {
                decoder.readNumber();
                yield null;
            }
            case RdbOpcode.FUNCTION -> new RdbRecord.Function(decoder.readString());
            case RdbOpcode.FUNCTION_PRE_GA -> readFunctionPreGa();
            case RdbOpcode.MODULE_AUX -> ModuleData.skipAux(decoder);
            case RdbOpcode.EOF -> readEnd();
            default -> readEntry(opcode);
        };
    }

    private RdbRecord readSelectDb() throws IOException {
        db = decoder.readSmallNumber("database");
        if (db >= limits.databases()) {
            throw input.corrupt("database " + db + ", there are " + limits.databases());
        }
        return new RdbRecord.SelectDb(db);
    }

    private RdbRecord readEnd() throws IOException {
        verifyChecksum();
        ended = true;
        return new RdbRecord.End(emptyKeysSkipped);
    }

    /// Attributes in any order, then type, key, value.
    private RdbRecord.@Nullable Entry readEntry(int first) throws IOException {
        long expireAtMs = RdbRecord.Entry.NEVER;
        long idleSeconds = RdbRecord.Entry.UNKNOWN;
        int frequency = RdbRecord.Entry.UNKNOWN;
        boolean hasMetadata = false;
        int opcode = first;
        while (true) {
            if (isKeyMetadata(opcode, layout)) {
                ModuleData.skipKeyMetadata(decoder);
                hasMetadata = true;
                opcode = input.readByte();
            }
            switch (opcode) {
                case RdbOpcode.EXPIRE_AT_MS -> expireAtMs = expiry(input.readLong());
                case RdbOpcode.EXPIRE_AT_SECONDS -> expireAtMs = expiry(input.readInt() * 1000L);
                case RdbOpcode.IDLE -> idleSeconds = Math.max(0, decoder.readNumber());
                case RdbOpcode.FREQUENCY -> frequency = input.readByte();
                case RdbOpcode.ENTERPRISE_RAM_LRU, RdbOpcode.ENTERPRISE_SLOT ->
                        decoder.readNumber();
                default -> {
                    RdbType type = type(opcode);
                    currentType = type;
                    byte[] key = decoder.readString();
                    decoder.key(key);
                    if (hasMetadata) {
                        throw decoder.unsupported(Unsupported.KEY_METADATA);
                    }
                    if (payloadBytesMax > 0) {
                        keepPayload(type);
                    }
                    RdbValue value = readValue(opcode, type);
                    if (ValueParser.isEmpty(value)) {
                        emptyKeysSkipped++;
                        return null;
                    }
                    unread = value;
                    return new RdbRecord.Entry(db, key, expireAtMs, idleSeconds, frequency, value);
                }
            }
            opcode = input.readByte();
        }
    }

    static boolean isKeyMetadata(int opcode, int version) {
        return opcode == RdbOpcode.KEY_METADATA
                && version >= VERSION_REDIS_8_6
                && version != VERSION_VALKEY;
    }

    private RdbType type(int code) throws IOException {
        RdbType type =
                HashTemplates.isHash(code, layout) ? RdbType.HASH : RdbType.ofCode(code, layout);
        if (type == null) {
            throw new UnknownRecords(decoder, version, layout).inFile(code);
        }
        return type;
    }

    private RdbValue readValue(int code, RdbType type) throws IOException {
        if (type == RdbType.STRING) {
            return decoder.readStringValue();
        }
        return HashTemplates.isHash(code, layout) ? templates.readHash(code) : values.parse(type);
    }

    /// As in Redis, -1 stands for "no expiry". All other times before 1970 become 1, because 0 means something else here.
    private static long expiry(long unixMs) {
        if (unixMs == -1) {
            return RdbRecord.Entry.NEVER;
        }
        return Math.max(1, unixMs);
    }

    private RdbRecord.Function readFunctionPreGa() throws IOException {
        String name = decoder.readText();
        String engine = decoder.readText();
        if (decoder.readNumber() != 0) {
            decoder.readString();
        }
        String source = "#!" + engine + " name=" + name + "\n" + decoder.readText();
        return new RdbRecord.Function(source.getBytes(ISO_8859_1));
    }

    /// A checksum of zero means that the writer had checksums turned off.
    private void verifyChecksum() throws IOException {
        if (version < FIRST_VERSION_WITH_CHECKSUM) {
            return;
        }
        long computed = input.checksum();
        long stated = input.readLong();
        hasChecksum = stated != 0;
        if (limits.checksum() && stated != 0 && stated != computed) {
            throw input.corrupt(
                    "checksum "
                            + Long.toHexString(stated)
                            + ", computed "
                            + Long.toHexString(computed));
        }
    }
}
