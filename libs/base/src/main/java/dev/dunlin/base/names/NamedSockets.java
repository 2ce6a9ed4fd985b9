// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.names;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;

/// Connects to a host that may have several addresses, with an [AddressTrial].
///
/// Thread: any except an event loop, because it blocks.
public final class NamedSockets {
    /// Makes a socket that is not connected yet. One that has failed to connect cannot be used again.
    @FunctionalInterface
    public interface Factory {
        Socket create() throws IOException;
    }

    private NamedSockets() {}

    /// {@return a socket that is connected to the first address that accepts it}
    ///
    /// @param timeoutMs for all addresses together; positive
    public static Socket connect(
            Factory sockets, List<InetAddress> addresses, int port, int timeoutMs)
            throws IOException {
        var trial = new AddressTrial(addresses, timeoutMs);
        while (trial.hasNext()) {
            Socket socket = sockets.create();
            try {
                socket.connect(new InetSocketAddress(trial.next(), port), trial.timeoutMs());
                return socket;
            } catch (IOException e) {
                socket.close();
                trial.failed(e);
            }
        }
        throw (IOException) trial.failure();
    }

    /// {@return the first address that accepts a connection} It is for a caller that can use only one. An only address is not tried.
    public static InetAddress choose(List<InetAddress> addresses, int port, int timeoutMs)
            throws IOException {
        if (addresses.size() == 1) {
            return addresses.getFirst();
        }
        try (Socket probe = connect(Socket::new, addresses, port, timeoutMs)) {
            return probe.getInetAddress();
        }
    }
}
