// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/// A free TCP port that no other user of this class gets, in any process, even while nothing listens on it.
///
/// The reservation is the UDP port of the same number: the system gives it to one socket only, and frees it however the process ends. The
/// numbers are below those that Linux and macOS use for outgoing connections and for "port 0".
///
/// Thread: any.
final class ReservedPort implements AutoCloseable {
    static final String HOST = "127.0.0.1";

    private static final int FIRST = 20_000;
    private static final int COUNT = 10_000;

    private final DatagramSocket reservation;

    private ReservedPort(DatagramSocket reservation) {
        this.reservation = reservation;
    }

    /// Begins at a random number, so that a client left over from an earlier test hardly ever reaches the next test's node.
    static ReservedPort any() throws IOException {
        return from(FIRST + ThreadLocalRandom.current().nextInt(COUNT));
    }

    /// {@return `wanted`, or the next port that is free}
    static ReservedPort from(int wanted) throws IOException {
        BindException last = null;
        for (int i = 0; i < COUNT; i++) {
            try {
                return take(
                        new InetSocketAddress(
                                InetAddress.ofLiteral(HOST), FIRST + (wanted - FIRST + i) % COUNT));
            } catch (BindException taken) {
                last = taken;
            }
        }
        throw new IOException(
                "no port from " + FIRST + " to " + (FIRST + COUNT - 1) + " is free", last);
    }

    private static ReservedPort take(InetSocketAddress address) throws IOException {
        var reservation = new DatagramSocket(address);
        try (var probe = new ServerSocket()) {
            probe.setReuseAddress(false);
            probe.bind(address);
            return new ReservedPort(reservation);
        } catch (IOException e) {
            reservation.close();
            throw e;
        }
    }

    int number() {
        return reservation.getLocalPort();
    }

    @Override
    public void close() {
        reservation.close();
    }
}
