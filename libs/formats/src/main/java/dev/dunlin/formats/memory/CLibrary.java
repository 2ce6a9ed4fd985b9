// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.memory;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/// Functions of the C library that the JDK has no call for, and that take up to six integers or addresses.
///
/// All of them are called with the same type, `(long, ...) -> long`, because the JVM needs some 20 ms at startup to generate
/// classes for each type. This works because x86-64 and AArch64 pass these arguments in registers: a function reads only the
/// registers of its own arguments and, for an `int`, only the lower half. The same is true of the result, so the caller must cast
/// the result of a function that returns `int`.
///
/// Thread: stateless.
public final class CLibrary {
    private static final FunctionDescriptor INTEGERS =
            FunctionDescriptor.of(
                    JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);

    private CLibrary() {}

    /// One function.
    public static final class Function {
        private final String name;
        private final MethodHandle handle;

        private Function(String name, MethodHandle handle) {
            this.name = name;
            this.handle = handle;
        }

        /// {@return what the function returns for three arguments}
        public long call(long first, long second, long third) {
            return call(first, second, third, 0, 0, 0);
        }

        /// {@return what the function returns for six arguments}
        public long call(long first, long second, long third, long fourth, long fifth, long sixth) {
            try {
                return (long) handle.invokeExact(first, second, third, fourth, fifth, sixth);
            } catch (Throwable t) {
                throw new LinkageError(name, t);
            }
        }
    }

    /// {@return the function of this name, or null if this C library lacks it}
    public static @Nullable Function find(String name) {
        return Linker.nativeLinker().defaultLookup().find(name).isPresent() ? function(name) : null;
    }

    /// {@return the function of this name}
    ///
    /// @throws LinkageError when there is none
    @SuppressWarnings("restricted") // The whole point: see the class comment.
    public static Function function(String name) {
        Linker linker = Linker.nativeLinker();
        return new Function(
                name,
                linker.downcallHandle(
                        linker.defaultLookup()
                                .find(name)
                                .orElseThrow(
                                        () -> new LinkageError("no " + name + " in the C library")),
                        INTEGERS));
    }
}
