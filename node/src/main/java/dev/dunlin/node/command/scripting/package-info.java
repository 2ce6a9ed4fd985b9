// SPDX-License-Identifier: Apache-2.0
/// EVAL, SCRIPT, FUNCTION and FCALL.
///
/// ```
/// [ScriptCommands]    [ScriptCache]        text or SHA-1 -> a compiled script
/// [FunctionCommands]  [FunctionRegistry]   name -> a function of a library
///                     [LibraryLoader]      text -> the functions that a library registers
///                     [ScriptRunner]       runs either, one at a time: limits, errors, SCRIPT KILL
///                     [RedisLibrary]       what scripts find in the table `redis`
///                     [ScriptCalls]        redis.call: values -> a command -> values
/// ```
///
/// The language itself is in [dev.dunlin.lua].
@NullMarked
package dev.dunlin.node.command.scripting;

import org.jspecify.annotations.NullMarked;
