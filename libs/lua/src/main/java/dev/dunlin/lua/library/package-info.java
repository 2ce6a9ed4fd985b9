// SPDX-License-Identifier: Apache-2.0
/// The libraries that scripts find in their global variables, one class each. Read [Libraries] first.
///
/// Their results and error messages are those of the C libraries that Redis ships: Lua 5.1's own, and cjson, cmsgpack, bit and struct.
@NullMarked
package dev.dunlin.lua.library;

import org.jspecify.annotations.NullMarked;
