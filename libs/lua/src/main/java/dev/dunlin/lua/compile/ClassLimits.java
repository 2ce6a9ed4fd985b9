// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import java.lang.classfile.CodeBuilder;
import java.util.List;

/// What fits into a class of the JVM. The class file writer checks most limits only at the end, and some not at all, so these are checked
/// on the way. Like the writer, they throw [IllegalArgumentException].
final class ClassLimits {
    /// A class file has 16 bits for a line.
    private static final int LINE_MAX = 0xFFFF;

    /// A method has 64 KB, and each function takes at least 10 bytes in those that call it.
    private static final int FUNCTIONS_MAX = 6500;

    /// Each takes at least 2 of a method's 64 KB.
    private static final int EXPRESSIONS_MAX = 32_768;

    /// A class has 65,535 entries. The rest is for the names of functions and constants.
    private static final int POOL_ENTRIES_MAX = 40_000;

    private ClassLimits() {}

    static void checkScript(List<FunctionBody> functions) {
        check(functions.size() <= FUNCTIONS_MAX && functions.getFirst().lastLine <= LINE_MAX);
    }

    /// @param expressions how many the method has so far
    static void checkMethod(CodeBuilder code, int expressions) {
        check(expressions <= EXPRESSIONS_MAX && code.constantPool().size() <= POOL_ENTRIES_MAX);
    }

    private static void check(boolean fits) {
        if (!fits) {
            throw new IllegalArgumentException("the script does not fit into a class");
        }
    }
}
