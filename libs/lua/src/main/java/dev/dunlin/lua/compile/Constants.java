// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.LuaString;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The constants of one script, which its class keeps in static fields. So the JVM's compiler knows their values.
final class Constants {
    private static final int CONSTANT_BYTES = 48;

    private final Map<Object, Integer> numbers = new HashMap<>();
    private final List<Object> all = new ArrayList<>();

    /// Pushes a constant.
    void push(CodeBuilder code, Object constant) {
        int number =
                numbers.computeIfAbsent(
                        constant,
                        added -> {
                            all.add(added);
                            return all.size() - 1;
                        });
        code.getstatic(Names.SCRIPT, name(number), typeOf(constant));
    }

    private static String name(int number) {
        return "k" + number;
    }

    private static ClassDesc typeOf(Object constant) {
        return switch (constant) {
            case LuaString _ -> Names.TEXT;
            case Double _ -> Names.DOUBLE;
            default -> Names.OBJECTS;
        };
    }

    Object[] all() {
        return all.toArray();
    }

    /// {@return about how much heap the constants take}
    long bytes() {
        return bytesOf(all());
    }

    private static long bytesOf(Object constant) {
        return switch (constant) {
            case LuaString text -> (long) CONSTANT_BYTES + text.length();
            case Object[] parts ->
                    java.util.Arrays.stream(parts).mapToLong(Constants::bytesOf).sum();
            default -> CONSTANT_BYTES;
        };
    }

    void declare(ClassBuilder type) {
        for (int i = 0; i < all.size(); i++) {
            type.withField(name(i), typeOf(all.get(i)), ClassFile.ACC_STATIC | ClassFile.ACC_FINAL);
        }
    }

    /// Sets all fields from the array in local variable `slot`.
    void initialize(CodeBuilder code, int slot) {
        for (int i = 0; i < all.size(); i++) {
            ClassDesc type = typeOf(all.get(i));
            code.aload(slot).loadConstant(i).aaload().checkcast(type);
            code.putstatic(Names.SCRIPT, name(i), type);
        }
    }
}
