// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import static dev.dunlin.formats.rdb.VectorSetFormat.MODULE_ID;
import static dev.dunlin.formats.rdb.VectorSetFormat.WITH_ATTRIBUTES;
import static dev.dunlin.formats.rdb.VectorSetFormat.WITH_MATRIX;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.ModuleData;
import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.VectorSetFormat;
import dev.dunlin.store.keyspace.VectorLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import io.netty.buffer.ByteBuf;

/// Writes vector sets in the form that [VectorSetFormat] describes.
///
/// Thread: stateless.
public final class VectorSetRecord {
    private VectorSetRecord() {}

    /// Appends what comes before the elements.
    public static void head(RdbEncoder encoder, ByteBuf out, long value, int elements) {
        int dimension = Memory.getInt(value + VectorLayout.DIMENSION);
        int inputDimension = Memory.getInt(value + VectorLayout.INPUT_DIMENSION);
        int links = Memory.getShort(value + VectorLayout.LINKS);
        encoder.length(out, MODULE_ID);
        number(encoder, out, dimension);
        number(encoder, out, elements);
        number(encoder, out, links << 8 | Memory.getByte(value + VectorLayout.QUANTIZATION));
        number(encoder, out, WITH_ATTRIBUTES | (inputDimension > 0 ? WITH_MATRIX : 0));
        if (inputDimension > 0) {
            number(encoder, out, inputDimension);
            encoder.length(out, ModuleData.STRING);
            encoder.length(out, 4L * dimension * inputDimension);
            float scale = VectorSetFormat.reductionScale(inputDimension);
            for (int i = 0; i < dimension; i++) {
                for (int j = 0; j < inputDimension; j++) {
                    out.writeFloatLE(VectorSetFormat.reductionWeight(i, j, scale));
                }
            }
        }
    }

    /// Appends an element.
    ///
    /// @param vectorBytes see [VectorLayout#vectorBytes(long)]
    public static void element(
            RdbEncoder encoder, ByteBuf out, Allocator allocator, int element, int vectorBytes) {
        long entry = allocator.address(element);
        long content = Entry.value(entry);
        int attributeBytes = Memory.getInt(content + VectorLayout.ATTRIBUTE_BYTES);
        int top = Memory.getByte(content + VectorLayout.TOP);
        string(encoder, out, Entry.key(entry), Entry.keyBytes(entry));
        long attribute = content + Entry.valueBytes(entry) - attributeBytes;
        string(encoder, out, attribute, attributeBytes);
        string(encoder, out, content + VectorLayout.VECTOR, vectorBytes);
        int numbers = 3;
        for (int i = 0; i <= top; i++) {
            numbers += 2 + VectorLayout.count(VectorLayout.layer(content, vectorBytes, i));
        }
        number(encoder, out, numbers);
        number(encoder, out, Memory.getLong(content + VectorLayout.ID));
        number(encoder, out, top);
        for (int i = 0; i <= top; i++) {
            long layer = VectorLayout.layer(content, vectorBytes, i);
            int count = VectorLayout.count(layer);
            number(encoder, out, count);
            number(encoder, out, VectorLayout.room(layer));
            for (int j = 0; j < count; j++) {
                int linked = Memory.getInt(VectorLayout.link(layer, j));
                long of = Entry.value(allocator.address(linked));
                number(encoder, out, Memory.getLong(of + VectorLayout.ID));
            }
        }
        number(
                encoder,
                out,
                (long) Memory.getInt(content + VectorLayout.RANGE) << 32
                        | (Memory.getInt(content + VectorLayout.LENGTH) & 0xFFFF_FFFFL));
    }

    /// Appends what comes after the last element.
    public static void end(RdbEncoder encoder, ByteBuf out) {
        encoder.length(out, ModuleData.END);
    }

    private static void number(RdbEncoder encoder, ByteBuf out, long number) {
        encoder.length(out, ModuleData.UNSIGNED);
        encoder.length(out, number);
    }

    private static void string(RdbEncoder encoder, ByteBuf out, long address, int bytes) {
        encoder.length(out, ModuleData.STRING);
        encoder.string(out, address, bytes);
    }
}
