// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import org.jspecify.annotations.Nullable;

/// What each [Opcode] does within one call. It uses the same [Ops] as compiled code, so both give the same results and errors.
final class Instructions {
    private Instructions() {}

    /// {@return the instruction that leaves the frame, which the [Interpreter] has to carry out}
    static Opcode runUntilCallOrReturn(CallFrame frame, LuaState state) {
        Routine routine = frame.routine();
        Opcode[] opcodes = routine.opcodes();
        int[] operands = routine.operands();
        Object[] constants = routine.constants();
        while (true) {
            Opcode opcode = opcodes[frame.next];
            int operand = operands[frame.next++];
            switch (opcode) {
                case CALL, TAIL_CALL, RETURN -> {
                    return opcode;
                }
                case CONSTANT -> frame.push(constants[operand]);
                case LOAD -> frame.push(frame.slots[operand]);
                case STORE -> frame.slots[operand] = frame.pop();
                case OUTER -> frame.push(frame.function.outer[operand]);
                case GLOBALS -> frame.push(state.globals);
                case DOTS -> frame.push(frame.more);
                case TRUNCATE -> frame.truncate(operand);
                case SWAP -> swap(frame);
                case NEW_CELL -> frame.push(Cell.of(frame.pop()));
                case CELL_VALUE -> frame.push(frame.pop(Cell.class).value);
                case SET_CELL -> frame.pop(Cell.class).value = frame.pop();
                case CLOSURE ->
                        frame.push(
                                frame.function.create(state, operand, frame.pop(Object[].class)));
                case OLD_ARGUMENTS ->
                        frame.push(Ops.oldArguments(frame.pop(Object[].class), state));
                case NEW_TABLE -> newTable(frame, state);
                case SET_FIELD -> setField(frame, frame.at(operand, LuaTable.class));
                case SET_ELEMENTS -> setElements(frame, frame.at(operand, LuaTable.class));
                case SET_INDEX -> setIndex(frame, state, (String) constants[operand]);
                case PACK -> pack(frame, operand);
                case JOIN -> join(frame, state);
                case FIRST -> frame.push(LuaFunction.first(frame.pop()));
                case SPREAD -> spread(frame, operand);
                case INDEX,
                        ADD,
                        SUBTRACT,
                        MULTIPLY,
                        DIVIDE,
                        MODULO,
                        POWER,
                        EQUAL,
                        LESS,
                        LESS_OR_EQUAL ->
                        frame.push(binary(frame, opcode, state, (String) constants[operand]));
                case NEGATE ->
                        frame.push(Ops.negate(frame.pop(), state, (String) constants[operand]));
                case LENGTH -> frame.push(Ops.length(frame.pop(), (String) constants[operand]));
                case CONCAT ->
                        frame.push(
                                Ops.concat(
                                        frame.pop(Object[].class),
                                        state,
                                        (String) constants[operand]));
                case NOT -> frame.push(!Ops.isTrue(frame.pop()));
                case JUMP -> {
                    state.step();
                    frame.next = operand;
                }
                case JUMP_IF_FALSE -> jumpUnless(Ops.isTrue(frame.pop()), frame, operand);
                case AND, OR -> either(frame, opcode == Opcode.OR, operand);
                case BEGIN_COUNT -> beginCount(frame);
                case COUNT -> jumpUnless(count(frame), frame, operand);
                case BEGIN_ITERATION -> frame.push(Iteration.of(frame.pop(), state));
                case ITERATE ->
                        jumpUnless(
                                frame.at(frame.height - 1, Iteration.class).next(), frame, operand);
                case ITERATION_VALUES -> iterationValues(frame, operand);
            }
        }
    }

    private static void swap(CallFrame frame) {
        Object top = frame.pop();
        Object below = frame.pop();
        frame.push(top);
        frame.push(below);
    }

    private static @Nullable Object binary(
            CallFrame frame, Opcode opcode, LuaState state, @Nullable String what) {
        Object b = frame.pop();
        Object a = frame.pop();
        return switch (opcode) {
            case INDEX -> Ops.index(a, b, state, what);
            case ADD -> Ops.add(a, b, state, what);
            case SUBTRACT -> Ops.subtract(a, b, state, what);
            case MULTIPLY -> Ops.multiply(a, b, state, what);
            case DIVIDE -> Ops.divide(a, b, state, what);
            case MODULO -> Ops.modulo(a, b, state, what);
            case POWER -> Ops.power(a, b, state, what);
            case EQUAL -> Ops.equal(a, b, state);
            case LESS -> Ops.less(a, b, state);
            case LESS_OR_EQUAL -> Ops.lessOrEqual(a, b, state);
            default -> throw new IllegalStateException("does not have two operands");
        };
    }

    // Tables

    private static void newTable(CallFrame frame, LuaState state) {
        int others = frame.pop(Double.class).intValue();
        frame.push(new LuaTable(state, frame.pop(Double.class).intValue(), others));
    }

    private static void setField(CallFrame frame, LuaTable table) {
        Object value = frame.pop();
        table.set(frame.pop(), value);
    }

    private static void setElements(CallFrame frame, LuaTable table) {
        int first = frame.pop(Double.class).intValue();
        table.setAll(first, LuaFunction.all(frame.pop()));
    }

    private static void setIndex(CallFrame frame, LuaState state, @Nullable String what) {
        Object value = frame.pop();
        Object key = frame.pop();
        Ops.setIndex(frame.pop(), key, value, state, what);
    }

    // Several values

    private static void pack(CallFrame frame, int count) {
        Object[] values = new Object[count];
        for (int i = count - 1; i >= 0; i--) {
            values[i] = frame.pop();
        }
        frame.push(values);
    }

    private static void join(CallFrame frame, LuaState state) {
        Object last = frame.pop();
        frame.push(Ops.join(frame.pop(Object[].class), last, state));
    }

    private static void spread(CallFrame frame, int count) {
        Object results = frame.pop();
        for (int i = 0; i < count; i++) {
            frame.push(LuaFunction.result(results, i));
        }
    }

    // Jumps and loops

    private static void jumpUnless(boolean goesOn, CallFrame frame, int target) {
        if (!goesOn) {
            frame.next = target;
        }
    }

    private static void either(CallFrame frame, boolean decisive, int end) {
        if (Ops.isTrue(frame.slots[frame.height - 1]) == decisive) {
            frame.next = end;
        } else {
            frame.truncate(frame.height - 1);
        }
    }

    private static void beginCount(CallFrame frame) {
        Object[] slots = frame.slots;
        int first = frame.height - 3;
        double start = Ops.control(slots[first], "initial value");
        slots[first + 1] = Ops.control(slots[first + 1], "limit");
        double step = Ops.control(slots[first + 2], "step");
        slots[first + 2] = step;
        // As in Lua, the step is subtracted first and then added in every round.
        slots[first] = start - step;
    }

    private static boolean count(CallFrame frame) {
        int first = frame.height - 3;
        double step = frame.at(first + 2, Double.class);
        double at = frame.at(first, Double.class) + step;
        if (!Ops.isWithin(at, frame.at(first + 1, Double.class), step)) {
            return false;
        }
        frame.slots[first] = at;
        frame.push(frame.slots[first]);
        return true;
    }

    private static void iterationValues(CallFrame frame, int count) {
        Iteration iteration = frame.at(frame.height - 1, Iteration.class);
        for (int i = 0; i < count; i++) {
            frame.push(i == 0 ? iteration.key() : i == 1 ? iteration.value() : iteration.other(i));
        }
    }
}
