// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.memory;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;

/// Loads a float with `sun.misc.Unsafe`, for [Memory]. Netty has no such load, and a segment converts an int, which keeps the JIT
/// from vectorizing the loop (ADR 130).
///
/// The class is used by reflection because the compiler's warning about it cannot be suppressed.
///
/// Thread: stateless.
final class RawFloats {
    private static final MethodHandle GET = getter();

    private RawFloats() {}

    private static MethodHandle getter() {
        try {
            Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            Field instance = unsafe.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            return MethodHandles.publicLookup()
                    .findVirtual(unsafe, "getFloat", MethodType.methodType(float.class, long.class))
                    .bindTo(instance.get(null));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Netty can use sun.misc.Unsafe, but Dunlin cannot", e);
        }
    }

    static float get(long address) {
        try {
            return (float) GET.invokeExact(address);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new LinkageError("getFloat declares no exception", e);
        }
    }
}
