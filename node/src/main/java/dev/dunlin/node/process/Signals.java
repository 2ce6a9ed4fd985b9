// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import dev.dunlin.formats.memory.CLibrary;
import java.lang.reflect.Proxy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles signals. A shutdown hook would not know which one came, would not see a second one, and could not choose the exit status.
///
/// The JDK exports `sun.misc.Signal` for this (JEP 260). It is used by reflection because the compiler's warning about it cannot be
/// suppressed.
///
/// Thread: the main thread.
public final class Signals {
    private static final Logger LOG = LoggerFactory.getLogger(Signals.class);

    private static final int SIG_DFL = 0;

    private Signals() {}

    /// Runs `action` on a new thread each time the signal comes, instead of ending the process.
    ///
    /// @param name without `SIG`
    public static void handle(String name, Runnable action) {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Object signal = signalType.getConstructor(String.class).newInstance(name);
            Object handler =
                    Proxy.newProxyInstance(
                            Signals.class.getClassLoader(),
                            new Class<?>[] {handlerType},
                            (_, method, arguments) -> {
                                if (method.getDeclaringClass() == Object.class) {
                                    return method.invoke(action, arguments);
                                }
                                action.run();
                                return null;
                            });
            // A shell starts its background jobs with SIGINT ignored, and the JVM would leave it
            // so.
            CLibrary.function("signal")
                    .call((int) signalType.getMethod("getNumber").invoke(signal), SIG_DFL, 0);
            signalType.getMethod("handle", signalType, handlerType).invoke(null, signal, handler);
        } catch (ReflectiveOperationException e) {
            LOG.warn(
                    "SIG{} will terminate the process without saving; run Java with jdk.unsupported and without -Xrs",
                    name,
                    e);
        }
    }
}
