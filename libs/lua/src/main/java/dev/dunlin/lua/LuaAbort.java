// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

/// Ends a script from outside. Scripts cannot catch it.
///
/// It has no stack trace, because the position in the script is not reported.
public final class LuaAbort extends RuntimeException {
    public LuaAbort(String reason) {
        super(reason, null, false, false);
    }
}
