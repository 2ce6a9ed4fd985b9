// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.Closure;
import dev.dunlin.lua.InterpretedClosure;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaFunction;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.Routine;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.classfile.attribute.SourceFileAttribute;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Makes a class from a script:
///
/// ```
/// final class Script extends Closure {
///     static Object f_0(Closure self, Object[] more) { ... }      // the script itself
///     static Object f_1(Closure self, Object a, Object b) { ... } // its first function
///     Object call1(Object a) { switch (number) { case 0: return f_0(this, new Object[] {a}); ... } }
///     ...
/// }
/// ```
///
/// The class is hidden: it disappears with the last function that was made from it. A script that does not fit into a class is interpreted.
public final class Compiler {
    private static final int STATIC = ClassFile.ACC_STATIC;

    /// The largest number of arguments that has a dedicated method; see [LuaFunction].
    private static final int DIRECT_MAX = 3;

    private static final MethodTypeDesc CONSTRUCTOR =
            MethodTypeDesc.of(Names.VOID, Names.STATE, Names.INT, Names.OBJECTS);

    /// What the JVM keeps on the heap for any class.
    private static final int CLASS_BYTES = 1024;

    /// When a script becomes a class.
    public enum When {
        NEVER,
        /// See [RunLength].
        MAY_RUN_LONG,
        ALWAYS
    }

    /// What the class finds when it is initialized, and what it leaves there.
    static final class Start {
        final LuaState state;
        final Source source;
        final Object[] constants;
        @Nullable Closure script;

        /// The class takes native memory, which has no limit of its own. Its file stays on the heap as long, so that the heap's limit covers both.
        final byte[] classFile;

        Start(LuaState state, Source source, Object[] constants, byte[] classFile) {
            this.source = source;
            this.classFile = classFile;
            this.state = state;
            this.constants = constants;
        }
    }

    private final LuaState state;
    private final Source source;
    private final List<FunctionBody> functions;
    private final Constants constants = new Constants();

    private Compiler(LuaState state, Source source, List<FunctionBody> functions) {
        this.state = state;
        this.source = source;
        this.functions = functions;
    }

    /// Compiles a script. That takes steps and memory of `state`, as running one does.
    ///
    /// @param text must not be changed afterwards
    /// @param name the script's name in error messages
    /// @throws LuaError when the text is not valid, or the heap has no room
    public static Chunk compile(byte[] text, String name, LuaState state) {
        return prepare(text, name, state, When.ALWAYS);
    }

    /// Same as [#compile], but it may leave the script to the interpreter, which takes a tenth of the time.
    public static Chunk prepare(byte[] text, String name, LuaState state, When compiles) {
        var source = new Source(text, name, state);
        return source.parse(functions ->
                        compiles == When.ALWAYS
                                        || (compiles == When.MAY_RUN_LONG
                                                && RunLength.mayBeLong(functions))
                                ? new Compiler(state, source, functions).compile()
                                : Optional.of(interpreted(source.write(functions), state, false)))
                .orElseGet(() -> interpreted(source.routines(), state, true));
    }

    private static Chunk interpreted(Routine[] routines, LuaState state, boolean isFinal) {
        long bytes = 0;
        for (Routine routine : routines) {
            bytes += routine.bytes();
        }
        return new Chunk(
                new InterpretedClosure(state, 0, LuaFunction.NONE, routines), bytes, isFinal);
    }

    /// {@return the script as a class; empty when it does not fit into one}
    private Optional<Chunk> compile() {
        byte[] type;
        try {
            ClassLimits.checkScript(functions);
            NumberTypes.find(functions, state);
            type =
                    ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(Names.HIERARCHY))
                            .build(Names.SCRIPT, this::write);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
        state.allocate(CLASS_BYTES + (long) type.length);
        var start = new Start(state, source, constants.all(), type);
        try {
            MethodHandles.lookup().defineHiddenClassWithClassData(type, start, true);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("a class of this package may always be defined", e);
        } catch (ExceptionInInitializerError e) {
            // The initializer creates the script's function, which is a counted allocation.
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(e);
        } catch (ClassFormatError _) {
            return Optional.empty();
        }
        return Optional.of(
                new Chunk(
                        Objects.requireNonNull(start.script),
                        CLASS_BYTES
                                + 2L * start.classFile.length
                                + constants.bytes()
                                + source.bytes(),
                        true));
    }

    private void write(ClassBuilder type) {
        type.withFlags(ClassFile.ACC_FINAL | ClassFile.ACC_SUPER)
                .withSuperclass(Names.CLOSURE)
                .with(SourceFileAttribute.of(source.name));
        for (FunctionBody function : functions) {
            type.withMethodBody(
                    "f_" + function.number,
                    typeOf(function),
                    STATIC,
                    code -> new StatementCode(code, function, constants, state).write());
        }
        for (int i = 0; i <= DIRECT_MAX; i++) {
            int arguments = i;
            type.withMethodBody(
                    "call" + arguments,
                    MethodTypeDesc.of(Names.OBJECT, Collections.nCopies(arguments, Names.OBJECT)),
                    ClassFile.ACC_PUBLIC,
                    code -> dispatch(code, true, function -> passOn(code, function, arguments)));
        }
        var withArray = MethodTypeDesc.of(Names.OBJECT, Names.OBJECTS);
        type.withMethodBody(
                "begin",
                withArray,
                ClassFile.ACC_PUBLIC,
                code -> dispatch(code, false, function -> passOnAll(code, function)));
        type.withMethodBody(
                "callAll",
                withArray,
                ClassFile.ACC_PUBLIC,
                code -> {
                    code.aload(0).aload(1).invokevirtual(Names.SCRIPT, "begin", withArray);
                    finishTailCalls(code);
                    code.areturn();
                });
        writeConstructors(type);
        type.withField("source", Names.SOURCE, STATIC | ClassFile.ACC_FINAL);
        var routines = MethodTypeDesc.of(Names.ROUTINES);
        type.withMethodBody(
                "routines",
                routines,
                ClassFile.ACC_PUBLIC,
                code ->
                        code.getstatic(Names.SCRIPT, "source", Names.SOURCE)
                                .invokevirtual(Names.SOURCE, "routines", routines)
                                .areturn());
        // All constants are known by now.
        constants.declare(type);
        type.withMethodBody("<clinit>", ConstantDescs.MTD_void, STATIC, this::initialize);
    }

    private static MethodTypeDesc typeOf(FunctionBody function) {
        var parameters = new ArrayList<ClassDesc>();
        parameters.add(Names.CLOSURE);
        parameters.addAll(Collections.nCopies(function.parameters.size(), Names.OBJECT));
        if (function.takesMore) {
            parameters.add(Names.OBJECTS);
        }
        return MethodTypeDesc.of(Names.OBJECT, parameters);
    }

    private static void finishTailCalls(CodeBuilder code) {
        code.invokestatic(
                Names.PENDING_CALL, "finish", MethodTypeDesc.of(Names.OBJECT, Names.OBJECT));
    }

    /// @param finishes whether the method makes the tail calls of the function
    private void dispatch(
            CodeBuilder code,
            boolean finishes,
            java.util.function.Consumer<FunctionBody> pushArguments) {
        var cases = new ArrayList<SwitchCase>();
        for (FunctionBody function : functions) {
            cases.add(SwitchCase.of(function.number, code.newLabel()));
        }
        Label first = cases.getFirst().target();
        if (cases.size() > 1) {
            code.aload(0).getfield(Names.CLOSURE, "number", Names.INT);
            code.tableswitch(first, cases);
        }
        for (FunctionBody function : functions) {
            code.labelBinding(cases.get(function.number).target());
            code.aload(0);
            pushArguments.accept(function);
            code.invokestatic(Names.SCRIPT, "f_" + function.number, typeOf(function));
            if (finishes && function.hasTailCall) {
                finishTailCalls(code);
            }
            code.areturn();
        }
    }

    /// Pushes arguments that are in local variables, nil for missing ones, and the others as an array.
    private static void passOn(CodeBuilder code, FunctionBody function, int arguments) {
        int wanted = function.parameters.size();
        for (int i = 0; i < wanted; i++) {
            if (i < arguments) {
                code.aload(i + 1);
            } else {
                code.aconst_null();
            }
        }
        if (!function.takesMore) {
            return;
        }
        if (arguments <= wanted) {
            code.getstatic(Names.FUNCTION, "NONE", Names.OBJECTS);
            return;
        }
        code.loadConstant(arguments - wanted).anewarray(Names.OBJECT);
        for (int i = wanted; i < arguments; i++) {
            code.dup().loadConstant(i - wanted).aload(i + 1).aastore();
        }
    }

    private static void passOnAll(CodeBuilder code, FunctionBody function) {
        int wanted = function.parameters.size();
        for (int i = 0; i < wanted; i++) {
            code.aload(1).loadConstant(i);
            code.invokestatic(
                    Names.OPS,
                    "argument",
                    MethodTypeDesc.of(Names.OBJECT, Names.OBJECTS, Names.INT));
        }
        if (function.takesMore) {
            code.aload(1).loadConstant(wanted);
            code.aload(0).getfield(Names.CLOSURE, "state", Names.STATE);
            code.invokestatic(
                    Names.OPS,
                    "rest",
                    MethodTypeDesc.of(Names.OBJECTS, Names.OBJECTS, Names.INT, Names.STATE));
        }
    }

    private static void writeConstructors(ClassBuilder type) {
        type.withMethodBody(
                ConstantDescs.INIT_NAME,
                CONSTRUCTOR,
                0,
                code ->
                        code.aload(0)
                                .aload(1)
                                .iload(2)
                                .aload(3)
                                .invokespecial(Names.CLOSURE, ConstantDescs.INIT_NAME, CONSTRUCTOR)
                                .return_());
        type.withMethodBody(
                "create",
                MethodTypeDesc.of(Names.CLOSURE, Names.STATE, Names.INT, Names.OBJECTS),
                ClassFile.ACC_PUBLIC,
                code ->
                        code.new_(Names.SCRIPT)
                                .dup()
                                .aload(1)
                                .iload(2)
                                .aload(3)
                                .invokespecial(Names.SCRIPT, ConstantDescs.INIT_NAME, CONSTRUCTOR)
                                .areturn());
    }

    /// Takes the constants, and leaves a function that runs the script.
    private void initialize(CodeBuilder code) {
        ClassDesc lookup = ConstantDescs.CD_MethodHandles_Lookup;
        code.invokestatic(ConstantDescs.CD_MethodHandles, "lookup", MethodTypeDesc.of(lookup))
                .loadConstant(ConstantDescs.DEFAULT_NAME)
                .loadConstant(Names.START)
                .invokestatic(
                        ConstantDescs.CD_MethodHandles,
                        "classData",
                        MethodTypeDesc.of(
                                Names.OBJECT, lookup, Names.STRING, ConstantDescs.CD_Class))
                .checkcast(Names.START)
                .astore(0)
                .aload(0)
                .getfield(Names.START, "constants", Names.OBJECTS)
                .astore(1);
        constants.initialize(code, 1);
        code.aload(0)
                .getfield(Names.START, "source", Names.SOURCE)
                .putstatic(Names.SCRIPT, "source", Names.SOURCE);
        code.aload(0)
                .new_(Names.SCRIPT)
                .dup()
                .aload(0)
                .getfield(Names.START, "state", Names.STATE)
                .iconst_0()
                .getstatic(Names.FUNCTION, "NONE", Names.OBJECTS)
                .invokespecial(Names.SCRIPT, ConstantDescs.INIT_NAME, CONSTRUCTOR)
                .putfield(Names.START, "script", Names.CLOSURE)
                .return_();
    }
}
