// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.LuaFunction;

/// A compiled script.
///
/// @param code runs the script
/// @param bytes about how much heap it keeps
public record Chunk(LuaFunction code, long bytes) {}
