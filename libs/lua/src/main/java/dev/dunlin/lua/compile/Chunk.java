// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.LuaFunction;

/// A script that is ready to run.
///
/// @param code runs the script
/// @param bytes about how much heap it keeps
/// @param isFinal whether it is compiled, or does not fit into a class
public record Chunk(LuaFunction code, long bytes, boolean isFinal) {}
