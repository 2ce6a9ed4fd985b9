// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.vector;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.DoubleParser;
import dev.dunlin.formats.rdb.VectorSetFormat;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;

/// A vector in the arguments of a command: `FP32 blob`, or `VALUES count value ...`.
///
/// @param components a new array
/// @param reduceTo the dimension it is to be reduced to, or 0
/// @param end the argument behind it
@SuppressWarnings("ArrayRecordComponent") // It is handed over: nobody else keeps it.
record InputVector(float[] components, int reduceTo, int end) {
    static final RespError INVALID = RespError.of("ERR invalid vector specification");

    /// Reads `[REDUCE dimension]` and a vector.
    static InputVector reducible(Args args, int from) {
        if (args.count() <= from + 2 || !args.is(from, "reduce")) {
            return plain(args, from);
        }
        long reduceTo = args.longAt(from + 1, INVALID);
        InputVector vector = plain(args, from + 2);
        check(reduceTo > 0 && reduceTo <= VectorSetFormat.DIMENSION_MAX);
        return new InputVector(vector.components, (int) reduceTo, vector.end);
    }

    static InputVector plain(Args args, int from) {
        check(from + 1 < args.count());
        if (args.is(from, "fp32")) {
            int bytes = args.bytes(from + 1);
            check(
                    bytes >= Float.BYTES
                            && bytes % Float.BYTES == 0
                            && bytes / Float.BYTES <= VectorSetFormat.DIMENSION_MAX);
            float[] components = new float[bytes / Float.BYTES];
            long blob = args.address(from + 1);
            for (int i = 0; i < components.length; i++) {
                components[i] = Float.intBitsToFloat(Memory.getInt(blob + 4L * i));
            }
            return new InputVector(components, 0, from + 2);
        }
        check(args.is(from, "values"));
        int count = args.intAt(from + 1, 1, VectorSetFormat.DIMENSION_MAX, INVALID);
        check(args.count() >= from + 2 + count);
        float[] components = new float[count];
        for (int i = 0; i < count; i++) {
            int argument = from + 2 + i;
            double value = DoubleParser.parse(args.address(argument), args.bytes(argument));
            check(!Double.isNaN(value));
            components[i] = (float) value;
        }
        return new InputVector(components, 0, from + 2 + count);
    }

    private static void check(boolean holds) {
        CommandException.check(holds, INVALID);
    }
}
