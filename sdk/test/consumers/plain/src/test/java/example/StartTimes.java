// SPDX-License-Identifier: Apache-2.0
package example;

import dev.dunlin.test.Dunlin;

/** Prints how long the first starts in a new JVM take. The argument is "node" or "cluster". */
public final class StartTimes {
    public static void main(String[] args) {
        for (int round = 1; round <= 3; round++) {
            long startNs = System.nanoTime();
            long startCpuMs = cpuMs();
            Dunlin dunlin = (args[0].equals("node") ? Dunlin.node() : Dunlin.cluster(3, 1)).start();
            System.out.printf(
                    "%s, start %d: %d ms, %d ms of processor time%n",
                    args[0],
                    round,
                    (System.nanoTime() - startNs) / 1_000_000,
                    cpuMs() - startCpuMs);
            dunlin.close();
        }
    }

    private static long cpuMs() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
    }
}
