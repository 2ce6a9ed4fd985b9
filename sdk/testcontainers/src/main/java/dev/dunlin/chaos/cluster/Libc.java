// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Calls of the C library for which there is no command line tool. On 64-bit Linux, integers and pointers are passed alike.
final class Libc {
    @SuppressWarnings("restricted") // A function ignores the arguments that it does not have.
    private static final MethodHandle CALL =
            Linker.nativeLinker()
                    .downcallHandle(
                            FunctionDescriptor.of(
                                    JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
                                    JAVA_LONG));

    private static final Map<String, MemorySegment> FUNCTIONS = new ConcurrentHashMap<>();

    private Libc() {}

    /// {@return the result of a function with up to five arguments; negative on failure}
    static int attempt(String function, long... arguments) {
        MemorySegment address =
                FUNCTIONS.computeIfAbsent(
                        function, Linker.nativeLinker().defaultLookup()::findOrThrow);
        long[] all = Arrays.copyOf(arguments, 5);
        try {
            return (int) CALL.invokeExact(address, all[0], all[1], all[2], all[3], all[4]);
        } catch (Throwable e) {
            throw new HarnessException("cannot call " + function, e);
        }
    }

    /// {@return the result of a function that must succeed}
    static int call(String function, long... arguments) {
        int result = attempt(function, arguments);
        if (result < 0) {
            throw new HarnessException("the system call " + function + " failed");
        }
        return result;
    }

    /// Calls a function that must succeed, with a read-only file descriptor of `path` as its first argument.
    static void callOn(Path path, String function, long second, long third) {
        try (Arena arena = Arena.ofConfined()) {
            int fd = call("open", arena.allocateFrom(path.toString()).address(), 0);
            try {
                call(function, fd, second, third);
            } finally {
                attempt("close", fd);
            }
        }
    }
}
