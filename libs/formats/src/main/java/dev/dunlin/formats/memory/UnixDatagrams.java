// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.memory;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Sends datagrams to Unix sockets of Linux, where syslog and systemd listen. The JDK has only stream sockets of that family.
///
/// Thread: stateless.
public final class UnixDatagrams {
    private static final CLibrary.Function SOCKET = CLibrary.function("socket");
    private static final CLibrary.Function SET_OPTION = CLibrary.function("setsockopt");
    private static final CLibrary.Function SEND_TO = CLibrary.function("sendto");
    private static final CLibrary.Function CLOSE = CLibrary.function("close");
    private static final short AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int SOL_SOCKET = 1;
    private static final int SO_SNDTIMEO = 21;
    private static final int MSG_DONTWAIT = 0x40;

    private UnixDatagrams() {}

    /// {@return whether the receiver's socket took the message}
    ///
    /// @param name a path, or `@` and an abstract name
    /// @param waitMs how long to wait while the receiver's queue is full
    public static boolean send(String name, String message, long waitMs) {
        byte[] path = (name.startsWith("@") ? "\0" + name.substring(1) : name).getBytes(UTF_8);
        byte[] address = struct(Short.BYTES + path.length).putShort(AF_UNIX).put(path).array();
        byte[] time =
                struct(2 * Long.BYTES).putLong(waitMs / 1000).putLong(waitMs % 1000 * 1000).array();
        byte[] bytes = message.getBytes(UTF_8);
        int socket = (int) SOCKET.call(AF_UNIX, SOCK_DGRAM, 0);
        if (socket < 0) {
            return false;
        }
        try (var to = new CBytes(address);
                var timeout = new CBytes(time);
                var data = new CBytes(bytes)) {
            boolean waits =
                    waitMs > 0
                            && (int)
                                            SET_OPTION.call(
                                                    socket,
                                                    SOL_SOCKET,
                                                    SO_SNDTIMEO,
                                                    timeout.address(),
                                                    time.length,
                                                    0)
                                    == 0;
            return SEND_TO.call(
                            socket,
                            data.address(),
                            bytes.length,
                            waits ? 0 : MSG_DONTWAIT,
                            to.address(),
                            address.length)
                    >= 0;
        } finally {
            CLOSE.call(socket, 0, 0);
        }
    }

    private static ByteBuffer struct(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
    }
}
