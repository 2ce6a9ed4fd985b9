// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.Shell;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Ports and HTTP requests on 127.0.0.1.
final class Loopback {
    /// Above the ports of nodes, and with their second ports below those that the kernel gives to clients.
    private static final int PORT_MIN = 22_001;

    private static final int PORT_MAX = 22_700;

    /// Each server of SeaweedFS also listens this far above its port.
    static final int SECOND_PORT_OFFSET = 10_000;

    private Loopback() {}

    /// @param status 0 if the server has not answered
    record Response(int status, String body) {}

    static List<Integer> freePorts(int count) {
        List<Integer> ports =
                new SplittableRandom()
                        .ints(200, PORT_MIN, PORT_MAX)
                        .distinct()
                        .filter(port -> isFree(port) && isFree(port + SECOND_PORT_OFFSET))
                        .limit(count)
                        .boxed()
                        .toList();
        if (ports.size() < count) {
            throw new HarnessException("no free ports on loopback");
        }
        return ports;
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Sends a request with `curl`, which can sign it for S3.
    static Response request(int port, String path, String... options) {
        List<String> command = new ArrayList<>(List.of("curl", "-q", "-s", "--noproxy", "*"));
        command.addAll(List.of("--max-time", "60", "--write-out", "%{stderr}%{http_code}"));
        command.addAll(List.of(options));
        command.add("http://127.0.0.1:" + port + path);
        Shell.Result result = Shell.attempt(Duration.ofMinutes(2), Map.of(), command);
        if (!result.error().matches("\\d{3}")) {
            throw new HarnessException(
                    "curl 7.75 or later is needed: " + result.output() + result.error());
        }
        return new Response(Integer.parseInt(result.error()), result.output());
    }
}
