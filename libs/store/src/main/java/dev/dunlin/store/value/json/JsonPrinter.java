// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static dev.dunlin.store.value.json.JsonLayout.ARRAY;
import static dev.dunlin.store.value.json.JsonLayout.LITERAL;
import static dev.dunlin.store.value.json.JsonLayout.MEMBER_BYTES;
import static dev.dunlin.store.value.json.JsonLayout.NUMBER;
import static dev.dunlin.store.value.json.JsonLayout.OBJECT;
import static dev.dunlin.store.value.json.JsonLayout.PLAIN_STRING;
import static dev.dunlin.store.value.json.JsonLayout.SMALL_DECIMAL;
import static dev.dunlin.store.value.json.JsonLayout.SMALL_INTEGER;
import static dev.dunlin.store.value.json.JsonLayout.WORD_BYTES;
import static dev.dunlin.store.value.json.JsonLayout.tag;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.store.offheap.ScratchRegion;
import org.jspecify.annotations.Nullable;

/// Writes JSON text into native memory: [#begin], the values, then [#address] and [#bytes], and at last [#release].
///
/// Thread: owned by the node's loop.
public final class JsonPrinter {
    /// The size of the region that a printer needs.
    public static final long REGION_BYTES = 1L << 31;

    /// More than the text of any document.
    public static final int TEXT_BYTES_MAX = (int) (REGION_BYTES - (1 << 20));

    /// What is written for each level, before each child, and after each colon.
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Style(byte[] indent, byte[] newline, byte[] space) {}

    private final ScratchRegion region;
    private @Nullable Style style;
    private long start;
    private long at;

    /// Checked before each child and each long piece. The region has room for the short pieces in between.
    private long limit;

    private int level;

    /// The end of the document that is being printed.
    private long end;

    public JsonPrinter(ScratchRegion region) {
        this.region = region;
    }

    /// {@return the text of a node} It is slow, because it maps memory of its own.
    public static String text(JsonDocument document, int node) {
        try (var region = new ScratchRegion(REGION_BYTES)) {
            var printer = new JsonPrinter(region).begin(null, TEXT_BYTES_MAX);
            printer.value(document, node);
            return UTF_8.decode(Memory.buffer(printer.address(), printer.bytes())).toString();
        }
    }

    /// Begins a text in place of the last one.
    ///
    /// @param wanted null for no white space
    /// @param bytesMax beyond this length, printing ends with a [JsonException]
    public JsonPrinter begin(@Nullable Style wanted, long bytesMax) {
        release();
        style = wanted;
        start = region.address();
        at = start;
        limit = start + Math.min(bytesMax, TEXT_BYTES_MAX);
        level = 0;
        return this;
    }

    public long address() {
        return start;
    }

    public int bytes() {
        return (int) (at - start);
    }

    /// Ends the use of the text, so that a long one takes no memory any more.
    public void release() {
        region.release(at - start);
        at = start;
    }

    public void value(JsonDocument document, int node) {
        end = JsonBounds.end(document.base());
        word(document.base(), document.word(node));
    }

    public void nullValue() {
        ascii("null");
    }

    private void integer(long value) {
        at = Decimal.write(at, value);
    }

    private void decimal(double value) {
        int small = JsonLayout.smallDecimal(value);
        if (small == JsonLayout.NULL) {
            at = NumberText.decimal(at, value);
        } else {
            smallDecimal(small);
        }
    }

    /// Begins an array or an object.
    public void open(char bracket) {
        put(bracket);
        level++;
    }

    /// Begins the element or member at this position.
    public void child(int position) {
        require(0);
        if (position > 0) {
            put(',');
        }
        if (style != null) {
            newLine(style);
        }
    }

    /// Writes the name of a member, which is UTF-8, and a colon.
    public void name(long address, int bytes) {
        escaped(address, bytes);
        colon();
    }

    public void close(char bracket, int children) {
        level--;
        if (style != null && children > 0) {
            newLine(style);
        }
        put(bracket);
    }

    private void word(long base, int word) {
        switch (tag(word)) {
            case LITERAL ->
                    ascii(
                            word == JsonLayout.NULL
                                    ? "null"
                                    : word == JsonLayout.TRUE ? "true" : "false");
            case SMALL_INTEGER -> integer(JsonLayout.smallInteger(word));
            case SMALL_DECIMAL -> smallDecimal(word);
            case NUMBER -> number(JsonBounds.number(base, word));
            case ARRAY -> array(base, base + JsonLayout.offset(word));
            case OBJECT -> object(base, base + JsonLayout.offset(word));
            default -> string(base, word);
        }
    }

    private void smallDecimal(int word) {
        at = NumberText.fixed(at, JsonLayout.decimalDigits(word), JsonLayout.decimalPlaces(word));
    }

    private void number(long body) {
        long bits = Memory.getLong(body + 1);
        switch (Memory.getByte(body)) {
            case JsonLayout.SIGNED -> integer(bits);
            case JsonLayout.UNSIGNED -> at = NumberText.unsigned(at, bits);
            default -> decimal(Double.longBitsToDouble(bits));
        }
    }

    private int size(long body, long childBytes) {
        int size = JsonLayout.size(JsonBounds.before(end, body, WORD_BYTES));
        JsonBounds.before(end, body + WORD_BYTES, size * childBytes);
        return size;
    }

    private void array(long base, long body) {
        int size = size(body, WORD_BYTES);
        open('[');
        for (int i = 0; i < size; i++) {
            child(i);
            word(base, Memory.getInt(body + (i + 1L) * WORD_BYTES));
        }
        close(']', size);
    }

    private void object(long base, long body) {
        int size = size(body, MEMBER_BYTES);
        open('{');
        for (int i = 0; i < size; i++) {
            long member = Memory.getLong(body + WORD_BYTES + (long) i * MEMBER_BYTES);
            child(i);
            string(base, (int) member);
            colon();
            word(base, (int) (member >>> 32));
        }
        close('}', size);
    }

    private void string(long base, int word) {
        long body = JsonBounds.before(end, base + JsonLayout.offset(word), 1);
        long address = body + 1;
        int bytes = Memory.getByte(body) & 0xFF;
        if (bytes == JsonLayout.LONG_STRING) {
            address = JsonLayout.stringAddress(JsonBounds.string(base, word));
            bytes = JsonLayout.stringBytes(body);
        }
        JsonBounds.before(end, address, bytes);
        if (tag(word) != PLAIN_STRING) {
            escaped(address, bytes);
            return;
        }
        require(bytes);
        long to = at;
        Memory.putByte(to, (byte) '"');
        Memory.copy(address, to + 1, bytes);
        Memory.putByte(to + 1 + bytes, (byte) '"');
        at = to + bytes + 2;
    }

    private void escaped(long address, int bytes) {
        put('"');
        require(bytes);
        for (int i = 0; i < bytes; i++) {
            char next = (char) (Memory.getByte(address + i) & 0xFF);
            if (!needsEscape(next)) {
                put(next);
                continue;
            }
            require(bytes - i);
            put('\\');
            int known = "\"\\\b\f\n\r\t".indexOf(next);
            if (known >= 0) {
                put("\"\\bfnrt".charAt(known));
            } else {
                ascii(next < 16 ? "u000" : "u001");
                put(Character.forDigit(next & 15, 16));
            }
        }
        put('"');
    }

    static boolean needsEscape(int unsignedByte) {
        return unsignedByte < ' ' || unsignedByte == '"' || unsignedByte == '\\';
    }

    private void colon() {
        put(':');
        if (style != null) {
            raw(style.space());
        }
    }

    private void newLine(Style with) {
        raw(with.newline());
        for (int i = 0; i < level && with.indent().length > 0; i++) {
            raw(with.indent());
        }
    }

    private void raw(byte[] bytes) {
        require(bytes.length);
        Memory.copyIn(bytes, 0, at, bytes.length);
        at += bytes.length;
    }

    private void ascii(String letters) {
        for (int i = 0; i < letters.length(); i++) {
            put(letters.charAt(i));
        }
    }

    private void put(char letter) {
        Memory.putByte(at++, (byte) letter);
    }

    private void require(int bytes) {
        if (at + bytes > limit) {
            throw new JsonException(
                    "ERR the JSON text is longer than the "
                            + (limit - start)
                            + " bytes that a reply may take; ask for less, or raise the memory limit (DUNLIN_DIRECT, if set)");
        }
    }
}
