// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import dev.dunlin.node.warmup.WarmUpRules.Compiling;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.nio.file.Path;
import java.util.List;

/// Observes the JVM's compilers.
///
/// Thread: one owner.
final class CompilerWork {
    private final List<MemoryPoolMXBean> codePools =
            ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().startsWith("Code"))
                    .toList();

    // The JVM adds threads for a long queue, and ends them again. The first of each compiler stays.
    private final List<Path> quick = CompilerThreads.named(CompilerThreads.QUICK);
    private final List<Path> optimising = CompilerThreads.named(CompilerThreads.OPTIMISING);
    private final byte[] stat = new byte[64];

    long codeBytes() {
        long bytes = 0;
        for (MemoryPoolMXBean pool : codePools) {
            bytes += pool.getUsage().getUsed();
        }
        return bytes;
    }

    /// Only Linux shows whether a thread runs or waits for a core. Elsewhere, no compiler seems to have work.
    Compiling compiling() {
        if (anyRunnable(quick)) {
            return Compiling.QUICK;
        }
        return anyRunnable(optimising) ? Compiling.OPTIMISING : Compiling.NONE;
    }

    private boolean anyRunnable(List<Path> threads) {
        for (Path thread : threads) {
            if (isRunnable(thread)) {
                return true;
            }
        }
        return false;
    }

    /// The file begins with `ID (NAME) STATE`.
    private boolean isRunnable(Path thread) {
        try (var in = new FileInputStream(thread + "/stat")) {
            int length = in.read(stat);
            for (int i = 0; i + 2 < length; i++) {
                if (stat[i] == ')') {
                    return stat[i + 2] == 'R';
                }
            }
            return false;
        } catch (IOException ended) {
            return false;
        }
    }
}
