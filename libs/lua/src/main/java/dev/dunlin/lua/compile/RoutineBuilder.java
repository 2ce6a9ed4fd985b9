// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.Opcode;
import dev.dunlin.lua.Routine;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Collects the instructions and constants of a [Routine], and follows the height of its stack.
final class RoutineBuilder {
    private static final int FIRST_COUNT = 16;

    private final LuaState state;
    private final Map<@Nullable Object, Integer> constants = new HashMap<>();
    private Opcode[] opcodes = new Opcode[FIRST_COUNT];
    private int[] operands = new int[FIRST_COUNT];
    private int[] lines = new int[FIRST_COUNT];
    private int count;
    private int line;
    private int height;
    private int heightMax;

    RoutineBuilder(LuaState state, int parameters) {
        this.state = state;
        grow(parameters);
    }

    /// Sets the line of the next instructions.
    RoutineBuilder line(int number) {
        line = number;
        return this;
    }

    /// {@return how many slots are in use here} That is also the slot of the next value.
    int height() {
        return height;
    }

    /// {@return the number of the next instruction}
    int position() {
        return count;
    }

    void add(Opcode opcode) {
        add(opcode, 0);
    }

    void add(Opcode opcode, int operand) {
        state.step();
        if (count == opcodes.length) {
            resize(count + count / 2);
        }
        opcodes[count] = opcode;
        operands[count] = operand;
        lines[count++] = line;
        grow(
                opcode.growth
                        + switch (opcode) {
                            case PACK -> -operand;
                            case SPREAD, ITERATION_VALUES -> operand;
                            case TRUNCATE -> operand - height;
                            default -> 0;
                        });
    }

    /// Adds an instruction whose operand is the number of a constant.
    void addWith(Opcode opcode, @Nullable Object constant) {
        add(opcode, constants.computeIfAbsent(constant, _ -> constants.size()));
    }

    void push(@Nullable Object constant) {
        addWith(Opcode.CONSTANT, constant);
    }

    void truncate(int kept) {
        if (kept != height) {
            add(Opcode.TRUNCATE, kept);
        }
    }

    /// Adds a jump forwards. {@return what [#land] needs}
    int jump(Opcode opcode) {
        add(opcode);
        return count - 1;
    }

    /// Makes the next instruction the target of a jump.
    void land(int jump) {
        operands[jump] = count;
    }

    private void grow(int slots) {
        height += slots;
        heightMax = Math.max(heightMax, height);
    }

    private void resize(int length) {
        state.allocate((long) Routine.INSTRUCTION_BYTES * length);
        opcodes = Arrays.copyOf(opcodes, length);
        operands = Arrays.copyOf(operands, length);
        lines = Arrays.copyOf(lines, length);
    }

    Routine build(String source, FunctionBody function) {
        resize(count);
        Object[] values = state.newValues(constants.size());
        constants.forEach((value, number) -> values[number] = value);
        return new Routine(
                source,
                function.parameters.size(),
                function.takesMore,
                heightMax,
                opcodes,
                operands,
                lines,
                values);
    }
}
