// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

/// A vector set as Redis's module `vectorset` writes it to RDB files, each field behind an opcode:
///
/// ```
/// set       dimension | elements | links, quantization | parts | input dimension, matrix that reduces |
/// element   name | attribute | vector | count of numbers |
///           id | top layer | for each layer: links, room, id ... | length, range
/// ```
///
/// A reader returns each element as three blobs: its name, its attribute, and this:
///
/// ```
/// the set:      i32 dimension | i32 dimension of the input or 0 | u16 links | u8 quantization | i64 elements |
/// the element:  i64 id | f32 length | f32 range | u8 top layer | vector | for each layer: u16 count | i64 id ...
/// ```
///
/// Thread: stateless.
public final class VectorSetFormat {
    /// The type's name and version, see [SketchType#moduleId].
    public static final long MODULE_ID = 0xBDE7_2DA2_BB1E_B400L;

    public static final int WITH_MATRIX = 1;
    public static final int WITH_ATTRIBUTES = 2;

    /// Version of an element; it is above the top layer in the same number. Version 1 also says how far the farthest links are.
    public static final int VERSION_SHIFT = 24;

    /// Quantization: each component is a float.
    public static final int PLAIN = 0;

    /// Quantization: each component is a byte.
    public static final int BYTES = 1;

    /// Quantization: each component is a bit.
    public static final int BITS = 2;

    public static final int DIMENSION_MAX = 1 << 16;
    public static final int LINKS_MIN = 4;
    public static final int LINKS_MAX = 4096;

    /// Bytes of the third blob that describe the set.
    public static final int SET_BYTES = 19;

    private VectorSetFormat() {}

    /// {@return how many bytes a vector takes}
    ///
    /// @param quantization 0 for floats, 1 for bytes, 2 for bits
    public static int vectorBytes(int quantization, int dimension) {
        return switch (quantization) {
            case PLAIN -> dimension * Float.BYTES;
            case BYTES -> dimension;
            default -> (dimension + 63) / 64 * Long.BYTES;
        };
    }

    /// {@return how much an old component counts for a new one, before its sign}
    public static float reductionScale(int inputDimension) {
        return (float) (1.0 / Math.sqrt(inputDimension));
    }

    /// {@return how much old component `input` counts for new component `output`}
    public static float reductionWeight(int output, int input, float scale) {
        return (Integer.bitCount(output & input) & 1) == 0 ? scale : -scale;
    }
}
