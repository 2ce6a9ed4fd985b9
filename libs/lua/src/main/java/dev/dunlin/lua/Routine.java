// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

/// The code of one function for the [Interpreter]. Its arrays never change.
///
/// @param source the script's name in error messages
/// @param slots how many slots a call needs; the parameters come first
/// @param operands the operand of each instruction
/// @param lines the line of each instruction
@SuppressWarnings("ArrayRecordComponent") // The interpreter reads them for each instruction.
public record Routine(
        String source,
        int parameters,
        boolean takesMore,
        int slots,
        Opcode[] opcodes,
        int[] operands,
        int[] lines,
        Object[] constants) {
    /// What an instruction takes in the three arrays.
    public static final int INSTRUCTION_BYTES = 12;

    private static final int OBJECT_BYTES = 128;
    private static final int CONSTANT_BYTES = 56;

    /// {@return about how much heap it takes}
    public long bytes() {
        long bytes =
                OBJECT_BYTES
                        + (long) INSTRUCTION_BYTES * opcodes.length
                        + (long) CONSTANT_BYTES * constants.length;
        for (Object constant : constants) {
            if (constant instanceof LuaString text) {
                bytes += text.length();
            } else if (constant instanceof String names) {
                bytes += names.length();
            }
        }
        return bytes;
    }
}
