// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

/// The instructions of the [Interpreter]. Each has one operand.
///
/// They work on the slots of a call, which hold its local variables and above those a stack. An instruction takes its inputs from the stack,
/// the last one from the top, and leaves its result there. Any number of results takes one slot, in the form of [LuaFunction]. Where an
/// instruction can fail, its operand is the constant that names its inputs; see [Ops].
public enum Opcode {
    /// Pushes the constant with this number.
    CONSTANT(1),
    /// Pushes the value of this slot.
    LOAD(1),
    /// Pops a value into this slot.
    STORE(-1),
    /// Pushes the variable of an outer function with this number.
    OUTER(1),
    GLOBALS(1),
    /// Pushes the values of `...`.
    DOTS(1),
    /// Keeps only so many slots.
    TRUNCATE(0),
    SWAP(0),

    NEW_CELL(0),
    CELL_VALUE(0),
    /// Takes a value and a cell.
    SET_CELL(-2),
    /// Takes an array of outer variables, and makes the function with this number.
    CLOSURE(0),
    /// Makes the table `arg` from an array.
    OLD_ARGUMENTS(0),

    /// Takes the sizes of both parts.
    NEW_TABLE(-1),
    /// Takes a key and a value for the new table in this slot.
    SET_FIELD(-2),
    /// Takes results and their first index for the new table in this slot.
    SET_ELEMENTS(-2),
    INDEX(-1),
    SET_INDEX(-3),

    /// Makes an array of so many values, which it takes too.
    PACK(1),
    /// Takes an array and results, and makes one array.
    JOIN(-1),
    /// Keeps the first of some results.
    FIRST(0),
    /// Takes results, and pushes so many of them too.
    SPREAD(-1),
    /// Takes a function and an array.
    CALL(-1),
    /// Same, but a Lua function replaces the running one.
    TAIL_CALL(-1),
    RETURN(-1),

    ADD(-1),
    SUBTRACT(-1),
    MULTIPLY(-1),
    DIVIDE(-1),
    MODULO(-1),
    POWER(-1),
    NEGATE(0),
    LENGTH(0),
    /// Takes an array.
    CONCAT(0),
    NOT(0),
    EQUAL(-1),
    LESS(-1),
    LESS_OR_EQUAL(-1),

    /// Continues at this instruction, and counts a step.
    JUMP(0),
    JUMP_IF_FALSE(-1),
    /// Jumps and keeps the value if it is false.
    AND(-1),
    /// Jumps and keeps the value if it is true.
    OR(-1),
    /// Checks the start, limit and step of a loop, which stay on the stack.
    BEGIN_COUNT(0),
    /// Pushes the next number, or jumps if there is none.
    COUNT(1),
    /// Makes an [Iteration] from results.
    BEGIN_ITERATION(0),
    /// Jumps if the iteration has no more rounds.
    ITERATE(0),
    /// Pushes the values of so many variables of the iteration.
    ITERATION_VALUES(0);

    /// By how many slots the stack grows if it does not jump, apart from the values that the operand counts.
    public final int growth;

    Opcode(int growth) {
        this.growth = growth;
    }
}
