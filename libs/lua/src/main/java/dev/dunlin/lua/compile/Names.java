// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.Cell;
import dev.dunlin.lua.Closure;
import dev.dunlin.lua.Iteration;
import dev.dunlin.lua.LuaFunction;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import dev.dunlin.lua.Ops;
import dev.dunlin.lua.PendingCall;
import dev.dunlin.lua.Routine;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.List;
import java.util.Map;

/// The classes that generated code mentions.
final class Names {
    static final ClassDesc SCRIPT = ClassDesc.of(Names.class.getPackageName() + ".Script");
    static final ClassDesc OBJECT = ConstantDescs.CD_Object;
    static final ClassDesc OBJECTS = OBJECT.arrayType();
    static final ClassDesc STRING = ConstantDescs.CD_String;
    static final ClassDesc DOUBLE = ConstantDescs.CD_Double;
    static final ClassDesc BOOLEAN = ConstantDescs.CD_Boolean;
    static final ClassDesc NUMBER = ConstantDescs.CD_double;
    static final ClassDesc FLAG = ConstantDescs.CD_boolean;
    static final ClassDesc INT = ConstantDescs.CD_int;
    static final ClassDesc VOID = ConstantDescs.CD_void;
    static final ClassDesc OPS = of(Ops.class);
    static final ClassDesc STATE = of(LuaState.class);
    static final ClassDesc TEXT = of(LuaString.class);
    static final ClassDesc TABLE = of(LuaTable.class);
    static final ClassDesc FUNCTION = of(LuaFunction.class);
    static final ClassDesc CLOSURE = of(Closure.class);
    static final ClassDesc PENDING_CALL = of(PendingCall.class);
    static final ClassDesc CELL = of(Cell.class);
    static final ClassDesc ITERATION = of(Iteration.class);
    static final ClassDesc SOURCE = of(Source.class);
    static final ClassDesc ROUTINES = of(Routine[].class);
    static final ClassDesc START = of(Compiler.Start.class);

    /// What the class file writer has to know to find common superclasses. Without it, it would search for class files.
    static final ClassHierarchyResolver HIERARCHY =
            ClassHierarchyResolver.of(
                            List.of(),
                            Map.ofEntries(
                                    Map.entry(SCRIPT, CLOSURE),
                                    Map.entry(CLOSURE, FUNCTION),
                                    Map.entry(FUNCTION, OBJECT),
                                    Map.entry(TEXT, OBJECT),
                                    Map.entry(TABLE, OBJECT),
                                    Map.entry(STATE, OBJECT),
                                    Map.entry(CELL, OBJECT),
                                    Map.entry(ITERATION, OBJECT),
                                    Map.entry(BOOLEAN, OBJECT),
                                    Map.entry(ConstantDescs.CD_Number, OBJECT),
                                    Map.entry(DOUBLE, ConstantDescs.CD_Number)))
                    .orElse(ClassHierarchyResolver.defaultResolver());

    private Names() {}

    private static ClassDesc of(Class<?> type) {
        return ClassDesc.ofDescriptor(type.descriptorString());
    }
}
