// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;

/// Finds out what listens on ports of this machine.
final class Ports {
    /// Distance of a node's bus port from its port.
    static final int BUS_OFFSET = 10_000;

    static final int PORT_MAX = 65_535;
    private static final String PONG = "+PONG";
    private static final int TIMEOUT_MS = 1_000;

    private Ports() {}

    /// What answers a PING.
    enum Answer {
        READY,
        /// It speaks Redis and is still loading its data.
        LOADING,
        NONE
    }

    /// {@return those of `ports` that something listens on}
    static List<Integer> taken(List<Integer> ports) {
        // On macOS the loopback address can be bound while another program listens on all
        // addresses.
        return ports.stream().filter(port -> !canBind(port) || accepts(port)).toList();
    }

    /// {@return the port for the console of this control plane, or 0 for any free port}
    ///
    /// No node has the control plane's port, so no node has the bus port that would belong to it.
    static int forConsole(int controlPort) {
        int port = controlPort + BUS_OFFSET;
        return port <= PORT_MAX && taken(List.of(port)).isEmpty() ? port : 0;
    }

    private static boolean canBind(int port) {
        try (var socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// {@return whether something at this port accepts connections}
    static boolean accepts(int port) {
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// {@return what a node at this port answers to PING} Without its password, a node does not say that it is loading.
    static Answer ping(int port, String password) {
        String text = replyToPing(port, password);
        if (text.equals("-LOAD")) {
            return Answer.LOADING;
        }
        // Any other error, such as that a password is wanted, comes from a node that serves.
        return text.equals(PONG) || text.startsWith("-") ? Answer.READY : Answer.NONE;
    }

    /// {@return whether a node at this port serves clients that have not logged in}
    static boolean isOpen(int port) {
        return replyToPing(port, "").equals(PONG);
    }

    /// {@return the start of the reply; empty if there is none}
    private static String replyToPing(int port, String password) {
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            String auth =
                    password.isEmpty()
                            ? ""
                            : "*2\r\n$4\r\nAUTH\r\n$%d\r\n%s\r\n"
                                    .formatted(password.getBytes(UTF_8).length, password);
            socket.getOutputStream().write((auth + "PING\r\n").getBytes(UTF_8));
            InputStream in = socket.getInputStream();
            String text = new String(in.readNBytes(5), UTF_8);
            return text.equals("+OK\r\n") ? new String(in.readNBytes(5), UTF_8) : text;
        } catch (IOException _) {
            return "";
        }
    }
}
