// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.base.Invariant;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// What BoringSSL can do, but Netty's engine does not offer. It uses reflection, because the field is private and the
/// binding is no dependency at compile time. `TlsRecordsTest` fails if a new Netty lacks one of them.
///
/// Thread: any; an engine is used only by its connection's loop.
final class BoringSsl {
    // From openssl/ssl.h.
    private static final int SSL_RECEIVED_SHUTDOWN = 2;
    private static final int SSL_OP_NO_TICKET = 0x4000;

    private record Access(Field receivedShutdown, Method getShutdown, Method setOptions) {}

    /// Loaded only once an engine of BoringSSL exists.
    private static final class Found {
        static final @Nullable Access ACCESS = find();
    }

    private BoringSsl() {}

    private static @Nullable Access find() {
        try {
            Field field = ReferenceCountedOpenSslEngine.class.getDeclaredField("receivedShutdown");
            field.setAccessible(true);
            Class<?> ssl = Class.forName("io.netty.internal.tcnative.SSL");
            return new Access(
                    field,
                    ssl.getMethod("getShutdown", long.class),
                    ssl.getMethod("setOptions", long.class, int.class));
        } catch (ReflectiveOperationException e) {
            LoggerFactory.getLogger(BoringSsl.class)
                    .warn(
                            "with this version of Netty, TLS clients that half-close or have large certificates may lose replies",
                            e);
            return null;
        }
    }

    private static @Nullable Access accessTo(@Nullable SSLEngine engine) {
        return engine instanceof ReferenceCountedOpenSslEngine open && open.sslPointer() != 0
                ? Found.ACCESS
                : null;
    }

    private static long pointer(SSLEngine engine) {
        return ((ReferenceCountedOpenSslEngine) engine).sslPointer();
    }

    /// Lets the engine go on encrypting after the peer's close_notify, which ends only the input (RFC 8446, 6.1). Netty
    /// closes both directions, unless it believes that it has done so already. From now on only [#hasCloseNotify] shows
    /// the alert. The JDK's engine needs nothing.
    static void allowHalfClose(SSLEngine engine) {
        Access access = accessTo(engine);
        try {
            if (access != null) {
                access.receivedShutdown.setBoolean(engine, true);
            }
        } catch (ReflectiveOperationException e) {
            throw Invariant.broken("the field is accessible", e);
        }
    }

    /// {@return whether an engine of BoringSSL has read the peer's close_notify}
    static boolean hasCloseNotify(SSLEngine engine) {
        Access access = accessTo(engine);
        try {
            return access != null
                    && ((int) access.getShutdown.invoke(null, pointer(engine))
                                    & SSL_RECEIVED_SHUTDOWN)
                            != 0;
        } catch (ReflectiveOperationException e) {
            throw Invariant.broken("an open engine has a state", e);
        }
    }

    /// Issues no TLS 1.3 session tickets at the end of the running handshake.
    static void sendNoTickets(SSLEngine engine) {
        Access access = accessTo(engine);
        try {
            if (access != null) {
                access.setOptions.invoke(null, pointer(engine), SSL_OP_NO_TICKET);
            }
        } catch (ReflectiveOperationException e) {
            throw Invariant.broken("an open engine takes options", e);
        }
    }
}
