// SPDX-License-Identifier: Apache-2.0
/// Lua 5.1 as scripts see it: its values and what operators do with them. It knows nothing of Redis.
///
/// ```
/// compile     text -> syntax tree -> a class of JVM bytecode, whose methods call [Ops]
/// library     string, table, math and the others, as [Builtin]s
/// ```
///
/// Coroutines, and scripts that have not run much yet or are too long for a class, run in the [Interpreter] instead.
///
/// `nil` is Java's null, booleans and numbers are `Boolean` and `Double`. Read [LuaFunction] for how calls return several values,
/// and [LuaState] for how a script is limited.
@NullMarked
package dev.dunlin.lua;

import org.jspecify.annotations.NullMarked;
