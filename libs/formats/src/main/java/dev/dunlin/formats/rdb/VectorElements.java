// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;

/// The elements of a vector set, in the form that [VectorSetFormat] describes.
///
/// Whether links lead anywhere is not checked: those that do not are left out when the set is put together.
public final class VectorElements implements RdbValue.Collection {
    private static final int TOP_MAX = 16;
    private static final int ROOM_MAX = 4 * VectorSetFormat.LINKS_MAX;
    private final RdbDecoder decoder;
    private final long start;
    private final int dimension;
    private final int inputDimension;
    private final int links;
    private final int quantization;
    private final long count;
    private final boolean withAttributes;
    private final int vectorBytes;

    private long left;
    private Blob name = Blob.EMPTY;
    private Blob attribute = Blob.EMPTY;
    private Blob body = Blob.EMPTY;

    /// @param start offset of the value in the source, behind its type and key
    VectorElements(RdbDecoder decoder, long start) throws IOException {
        this.decoder = decoder;
        this.start = start;
        this.dimension = small("dimension", 1, VectorSetFormat.DIMENSION_MAX);
        this.count = number();
        long form = number();
        this.quantization = (int) form & 0xFF;
        int stated = (int) (form >>> 8) & 0xFFFF;
        // The first versions did not say how many.
        this.links = stated == 0 ? 16 : stated;
        long parts = number();
        this.withAttributes = (parts & VectorSetFormat.WITH_ATTRIBUTES) != 0;
        check(count > 0 && count <= decoder.input().remainingMax(), "a vector set's size");
        check(quantization <= VectorSetFormat.BITS, "a vector set's quantization");
        check(
                links >= VectorSetFormat.LINKS_MIN && links <= VectorSetFormat.LINKS_MAX,
                "a vector set's number of links");
        this.vectorBytes = VectorSetFormat.vectorBytes(quantization, dimension);
        this.inputDimension = (parts & VectorSetFormat.WITH_MATRIX) != 0 ? matrix() : 0;
        this.left = count;
    }

    /// Reads the matrix, which is not kept because it can be calculated.
    private int matrix() throws IOException {
        int input = small("input dimension", 1, VectorSetFormat.DIMENSION_MAX);
        expect(ModuleData.STRING);
        Blob matrix = decoder.readBlob();
        check(matrix.bytes() == 4L * dimension * input, "a matrix's length");
        ByteBuffer weights = matrix.view();
        float scale = VectorSetFormat.reductionScale(input);
        for (int i = 0; i < dimension; i++) {
            for (int j = 0; j < input; j++) {
                check(
                        weights.getFloat() == VectorSetFormat.reductionWeight(i, j, scale),
                        "a matrix that reduces vectors in another way");
            }
        }
        return input;
    }

    /// Reads the rest, and returns the whole value as a DUMP payload, which the caller must release.
    ///
    /// @param file where the value comes from
    public ByteBuf payload(Path file) throws IOException {
        drain();
        return DumpPayload.of(file, type(), start, decoder.input().offset() - start);
    }

    @Override
    public RdbType type() {
        return RdbType.MODULE;
    }

    @Override
    public boolean next() throws IOException {
        if (left == 0) {
            return false;
        }
        expect(ModuleData.STRING);
        name = decoder.readBlob();
        if (withAttributes) {
            expect(ModuleData.STRING);
            attribute = decoder.readBlob();
        }
        expect(ModuleData.STRING);
        byte[] vector = decoder.readString();
        check(vector.length == vectorBytes, "a vector's length");
        readBody(vector);
        left--;
        if (left == 0) {
            expect(ModuleData.END);
        }
        return true;
    }

    private void readBody(byte[] vector) throws IOException {
        long numbers = number();
        check(
                numbers >= 5 && numbers <= 3 + (TOP_MAX + 1) * (ROOM_MAX + 3L),
                "an element's length");
        // Each layer takes two bytes here and at least two numbers there.
        int size = VectorSetFormat.SET_BYTES + 17 + vectorBytes + (int) numbers * Long.BYTES;
        ByteBuffer made = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
        made.putInt(dimension).putInt(inputDimension).putShort((short) links);
        made.put((byte) quantization).putLong(count);
        made.putLong(number());
        long form = number();
        int top = (int) form & 0xFF;
        boolean withFarthest = form >>> VectorSetFormat.VERSION_SHIFT > 0;
        check(
                top <= TOP_MAX && form >>> VectorSetFormat.VERSION_SHIFT <= 1,
                "an element's top layer or version");
        int measures = made.position();
        made.position(measures + 2 * Float.BYTES);
        made.put((byte) top).put(vector);
        numbers -= 3;
        for (int i = 0; i <= top; i++) {
            long count = number();
            long room = number();
            numbers -= 2 + (withFarthest ? 1 : 0) + count;
            check(count <= room && room <= ROOM_MAX && count >= 0 && numbers >= 0, "links");
            made.putShort((short) count);
            for (; count > 0; count--) {
                made.putLong(number());
            }
            if (withFarthest) {
                number();
            }
        }
        check(numbers == 0, "an element's length");
        made.putLong(measures, number());
        body = Blob.of(made.array());
    }

    /// {@return name, attribute and body of the current element}
    public List<Blob> element() {
        return List.of(name, attribute, body);
    }

    @Override
    public boolean addNext(ElementRun run) throws IOException {
        if (!next()) {
            return false;
        }
        // Their receiver wants them as objects.
        element().forEach(run::addUncopied);
        return true;
    }

    private int small(String what, int min, int max) throws IOException {
        long value = number();
        check(value >= min && value <= max, what);
        return (int) value;
    }

    private long number() throws IOException {
        expect(ModuleData.UNSIGNED);
        return decoder.readNumber();
    }

    private void expect(int opcode) throws IOException {
        check(decoder.readNumber() == opcode, "an opcode");
    }

    private void check(boolean holds, String what) throws RdbFormatException {
        if (!holds) {
            throw decoder.corrupt("vector set: " + what + " is wrong");
        }
    }
}
