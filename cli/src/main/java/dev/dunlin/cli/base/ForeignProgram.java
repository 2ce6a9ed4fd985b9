// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Explains that another program has the port of the control plane.
public final class ForeignProgram {
    /// AirPlay Receiver listens here on macOS. It is also the control plane's default port.
    private static final int AIRPLAY_PORT = 7000;

    private ForeignProgram() {}

    /// {@return text that names the usual owner of this port, to be appended to an error; empty if
    /// none is known}
    public static String hint(int port) {
        return port == AIRPLAY_PORT ? " (on macOS, AirPlay Receiver uses this port)" : "";
    }

    /// {@return the command that shows which programs listen on this machine}
    public static String listCommand() {
        return System.getProperty("os.name", "").startsWith("Mac")
                ? "lsof -nP -iTCP -sTCP:LISTEN"
                : "ss -ltnp";
    }

    /// {@return the error for the user if `server` (`HOST:PORT`) answered in HTTP/1 or RTSP instead
    /// of gRPC}
    static Optional<CliException> explain(String server, Status status) {
        for (String protocol : List.of("HTTP", "RTSP")) {
            // Netty reports the first five bytes of such an answer as a hex dump.
            String start =
                    HexFormat.of().formatHex((protocol + "/").getBytes(StandardCharsets.US_ASCII));
            if (mentions(status.getCause(), "first 5 bytes: " + start)) {
                int port = Integer.parseInt(server.substring(server.lastIndexOf(':') + 1));
                return Optional.of(
                        new CliException(
                                ExitCode.UNREACHABLE,
                                server
                                        + " is not a control plane: an "
                                        + protocol
                                        + " server answers there"
                                        + hint(port),
                                "nothing was changed by this command",
                                Advice.of(
                                        clusterctl("up --control-port PORT"),
                                        " with a free port, or --server HOST:PORT of a running control plane")));
            }
        }
        return Optional.empty();
    }

    private static boolean mentions(@Nullable Throwable error, String text) {
        return error != null
                && (String.valueOf(error.getMessage()).contains(text)
                        || mentions(error.getCause(), text));
    }
}
