// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/// Ports for the servers that tests start. Each was free a moment ago, and is not given out again soon.
///
/// They are below the range that the kernel uses for outgoing connections, and test processes that run at the same time
/// have separate ranges. So nobody else takes a port between the check and the bind. Test processes are numbered
/// from 1 (`test.fork`).
///
/// All ranges end at 18000. The chaos suite's `ProcessTarget` takes the ports above.
public final class Ports {
    /// Distance from a client port to its bus port, as in Redis.
    private static final int BUS_OFFSET = 10_000;

    private static final int RANGES = 8;
    private static final int PER_FORK = 1_000;
    private static final int FORK = Integer.getInteger("test.fork", 1);
    private static final int FIRST = 10_001 + (FORK - 1) % RANGES * PER_FORK;

    /// Where to look next. Each process begins at another place, to avoid ports that the last one left in TIME_WAIT.
    private static int next = (int) (ProcessHandle.current().pid() * 101 % PER_FORK);

    private Ports() {}

    /// {@return a port that is free, and whose bus port is free too}
    public static synchronized int free() throws IOException {
        for (int attempt = 0; attempt < PER_FORK; attempt++) {
            int port = FIRST + next;
            next = (next + 1) % PER_FORK;
            if (isFree(port) && isFree(port + BUS_OFFSET)) {
                return port;
            }
        }
        throw new IOException("no free port from " + FIRST + " to " + (FIRST + PER_FORK - 1));
    }

    /// {@return `count` different ports, all free}
    public static List<Integer> free(int count) throws IOException {
        var ports = new ArrayList<Integer>();
        for (int i = 0; i < count; i++) {
            ports.add(free());
        }
        return List.copyOf(ports);
    }

    /// {@return the first of `count` ports in a row, all free}
    public static synchronized int freeRun(int count) throws IOException {
        int run = 0;
        for (int attempt = 0; attempt < PER_FORK; attempt++) {
            int port = FIRST + next;
            boolean first = next == 0;
            next = (next + 1) % PER_FORK;
            boolean free = isFree(port) && isFree(port + BUS_OFFSET);
            run = !free ? 0 : first ? 1 : run + 1;
            if (run == count) {
                return port - count + 1;
            }
        }
        throw new IOException("no " + count + " free ports in a row from " + FIRST);
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
