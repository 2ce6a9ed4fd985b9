// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import io.netty.util.internal.PlatformDependent;
import java.lang.foreign.MemorySegment;
import java.util.Objects;

/// Makes nodes run in a JVM that was started without the launchers' flags, or says why they cannot.
final class Jvm {
    private Jvm() {}

    /// Must be called before any class of the node is used.
    static void prepare() {
        if (System.getProperty("os.name", "").startsWith("Windows")) {
            throw new IllegalStateException("Dunlin does not run on Windows; run the tests in WSL");
        }
        // The build renames these along with the packages, so the application's Netty is not
        // affected.
        System.setProperty("io.netty.noUnsafe", "false");
        System.setProperty("io.netty.jfr.enabled", "false");

        requireNativeAccess();
        // The keyspace could do without it, but MappedBuffer and ReusedBuffers cannot.
        if (!PlatformDependent.hasUnsafe()) {
            throw new IllegalStateException(
                    "Dunlin needs sun.misc.Unsafe; start the JVM with --sun-misc-unsafe-memory-access=allow"
                            + " and, on the module path, with --add-modules=jdk.unsupported",
                    PlatformDependent.getUnsafeUnavailabilityCause());
        }
    }

    @SuppressWarnings("restricted") // Finds out whether such calls are allowed.
    private static void requireNativeAccess() {
        try {
            var _ = MemorySegment.NULL.reinterpret(0);
        } catch (IllegalCallerException denied) {
            String module =
                    Objects.requireNonNullElse(Jvm.class.getModule().getName(), "ALL-UNNAMED");
            throw new IllegalStateException(
                    "Dunlin keeps its data in native memory; start the JVM with --enable-native-access="
                            + module,
                    denied);
        }
    }
}
