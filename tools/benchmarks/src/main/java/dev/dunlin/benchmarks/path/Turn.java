// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.path;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The methods that a node's loop has entered between two waits for its sockets, in order.
record Turn(List<Call> calls) {
    /// @param method class with package, and name
    /// @param signature distinguishes overloaded methods
    /// @param codeBytes length of its bytecode; 0 for a native method, and for one of the JDK
    record Call(String method, String signature, int codeBytes) {
        /// Each native method of Netty's transport makes one system call, and so does a write to a file.
        boolean isSystemCall() {
            return (codeBytes == 0 && method.startsWith("io.netty.channel."))
                    || method.equals("java.nio.channels.FileChannel.write");
        }

        boolean readsClock() {
            return method.equals("java.lang.System.nanoTime")
                    || method.equals("java.lang.System.currentTimeMillis");
        }
    }

    /// Reads a line that [TraceAgent] has written.
    static Turn parse(String line) {
        return new Turn(
                Stream.of(line.split(" ", -1))
                        .map(call -> call.split(",", -1))
                        .map(parts -> new Call(parts[0], parts[1], Integer.parseInt(parts[2])))
                        .toList());
    }

    /// {@return how many different methods have a name that starts with `prefix`}
    long methods(String prefix) {
        return calls.stream().distinct().filter(call -> call.method.startsWith(prefix)).count();
    }

    /// {@return the bytecode of the different methods, including branches that were not taken}
    long codeBytes() {
        return calls.stream().distinct().mapToLong(Call::codeBytes).sum();
    }

    long count(Predicate<Call> kind) {
        return calls.stream().filter(kind).count();
    }
}
