// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes the code that computes expressions of one function.
///
/// Where the type is known to be a number, the code works with a `double`; see [NumberTypes]. Everything else is an object.
final class ExpressionCode {
    /// The largest number of arguments for which [dev.dunlin.lua.Ops] has a dedicated method.
    private static final int DIRECT_MAX = 3;

    /// A constructor with at least this many elements that are all constants is written as one constant.
    private static final int LITERALS_MIN = 32;

    private final CodeBuilder code;
    private final FunctionBody function;
    private final Constants constants;
    private final LuaState state;
    private final Map<Variable, Integer> slots = new HashMap<>();
    private final int stateSlot;
    private int nextSlot;
    private int expressions;

    /// @param firstSlot the first one after the parameters; it is for the state
    ExpressionCode(
            CodeBuilder code,
            FunctionBody function,
            Constants constants,
            LuaState state,
            int firstSlot) {
        this.state = state;
        this.code = code;
        this.function = function;
        this.constants = constants;
        this.stateSlot = firstSlot;
        this.nextSlot = firstSlot + 1;
    }

    // Local variables of the method

    int takeSlots(int count) {
        int slot = nextSlot;
        nextSlot += count;
        return slot;
    }

    /// {@return what [#releaseSlots] needs to give back all slots that are taken from now on}
    int usedSlots() {
        return nextSlot;
    }

    void releaseSlots(int used) {
        nextSlot = used;
    }

    void place(Variable variable, int slot) {
        slots.put(variable, slot);
    }

    private int slotOf(Variable variable) {
        return java.util.Objects.requireNonNull(slots.get(variable));
    }

    void pushState() {
        code.aload(stateSlot);
    }

    int stateSlot() {
        return stateSlot;
    }

    /// Declares a variable, whose first value is on the stack.
    void declare(Variable variable) {
        int slot = takeSlots(variable.isNumber ? 2 : 1);
        place(variable, slot);
        if (variable.isNumber) {
            code.dstore(slot);
            return;
        }
        if (variable.isShared()) {
            code.invokestatic(Names.CELL, "of", MethodTypeDesc.of(Names.CELL, Names.OBJECT));
        }
        code.astore(slot);
    }

    /// Stores the value that is on the stack.
    void store(Variable variable) {
        int slot = slotOf(variable);
        if (variable.isNumber) {
            code.dstore(slot);
        } else if (variable.isShared()) {
            code.aload(slot).swap().putfield(Names.CELL, "value", Names.OBJECT);
        } else {
            code.astore(slot);
        }
    }

    private void load(Variable variable) {
        code.aload(slotOf(variable));
        if (variable.isShared()) {
            code.getfield(Names.CELL, "value", Names.OBJECT);
        }
    }

    // Values

    /// Pushes the value as an object; of several values only the first.
    void push(Expression expression) {
        count();
        if (expression instanceof Expression.Numeral(double value)) {
            constants.push(code, function.constant(value));
            return;
        }
        if (NumberTypes.isNumber(expression)) {
            pushNumber(expression);
            code.invokestatic(
                    Names.DOUBLE, "valueOf", MethodTypeDesc.of(Names.DOUBLE, Names.NUMBER));
            return;
        }
        switch (expression) {
            case Expression.Nil _ -> code.aconst_null();
            case Expression.Bool(boolean value) ->
                    code.getstatic(Names.BOOLEAN, value ? "TRUE" : "FALSE", Names.BOOLEAN);
            case Expression.Text(LuaString value) -> constants.push(code, value);
            case Expression.Local(Variable variable) -> load(variable);
            case Expression.Global(LuaString name, int line) -> {
                pushGlobal(name);
                index(Names.TEXT, null, line);
            }
            case Expression.Index(Expression table, Expression key, int line) -> {
                push(table);
                index(pushKey(key), function.describe(table), line);
            }
            case Expression.Single(Expression inner) -> push(inner);
            case Expression.Function(FunctionBody body) -> closure(body);
            case Expression.Table table -> table(table);
            case Expression.Negative(Expression operand, int line) -> {
                push(operand);
                operator("negate", 1, function.describe(operand), line);
            }
            case Expression.Binary binary -> binary(binary);
            case Expression.And(Expression left, Expression right) -> either(left, right, false);
            case Expression.Or(Expression left, Expression right) -> either(left, right, true);
            case Expression.Not _ -> truth(expression);
            case Expression.Dots _, Expression.Call _, Expression.MethodCall _ -> {
                pushAll(expression);
                code.invokestatic(
                        Names.FUNCTION, "first", MethodTypeDesc.of(Names.OBJECT, Names.OBJECT));
            }
            case Expression.Numeral _, Expression.Length _ ->
                    throw new IllegalStateException("is a number");
        }
    }

    /// Pushes a value that is certainly a number.
    void pushNumber(Expression expression) {
        count();
        switch (expression) {
            case Expression.Numeral(double value) -> code.loadConstant(function.constant(value));
            case Expression.Local(Variable variable) -> code.dload(slotOf(variable));
            case Expression.Single(Expression inner) -> pushNumber(inner);
            case Expression.Negative(Expression operand, int _) -> {
                pushNumber(operand);
                code.dneg();
            }
            case Expression.Length(Expression operand, int line) -> {
                push(operand);
                text(function.describe(operand));
                code.lineNumber(line);
                code.invokestatic(
                        Names.OPS,
                        "length",
                        MethodTypeDesc.of(Names.NUMBER, Names.OBJECT, Names.STRING));
            }
            case Expression.Binary binary -> {
                pushNumber(binary.left());
                pushNumber(binary.right());
                calculate(binary.operator());
            }
            default -> throw new IllegalStateException("not a number");
        }
    }

    private void count() {
        state.step();
        ClassLimits.checkMethod(code, ++expressions);
    }

    private void calculate(Expression.Operator operator) {
        var type = MethodTypeDesc.of(Names.NUMBER, Names.NUMBER, Names.NUMBER);
        switch (operator) {
            case ADD -> code.dadd();
            case SUBTRACT -> code.dsub();
            case MULTIPLY -> code.dmul();
            case DIVIDE -> code.ddiv();
            case MODULO -> code.invokestatic(Names.OPS, "modulo", type);
            case POWER -> code.invokestatic(ClassDesc.of("java.lang.Math"), "pow", type);
            default -> throw new IllegalStateException("does not calculate");
        }
    }

    /// Pushes a key in the best form.
    ///
    /// @return its type
    private ClassDesc pushKey(Expression key) {
        if (NumberTypes.isNumber(key)) {
            pushNumber(key);
            return Names.NUMBER;
        }
        push(key);
        return key instanceof Expression.Text ? Names.TEXT : Names.OBJECT;
    }

    private void index(ClassDesc key, @Nullable String what, int line) {
        pushState();
        text(what);
        code.lineNumber(line);
        code.invokestatic(
                Names.OPS,
                "index",
                MethodTypeDesc.of(Names.OBJECT, Names.OBJECT, key, Names.STATE, Names.STRING));
    }

    /// Sets an element: table, key and value are on the stack.
    void setIndex(ClassDesc key, @Nullable String what, int line) {
        pushState();
        text(what);
        code.lineNumber(line);
        code.invokestatic(
                Names.OPS,
                "setIndex",
                MethodTypeDesc.of(
                        Names.VOID, Names.OBJECT, key, Names.OBJECT, Names.STATE, Names.STRING));
    }

    /// Sets a global variable or an element to the value of an expression.
    void assign(Expression target, Expression value, int line) {
        switch (target) {
            case Expression.Global(LuaString name, int _) -> {
                pushGlobal(name);
                push(value);
                setIndex(Names.TEXT, null, line);
            }
            case Expression.Index(Expression table, Expression key, int _) -> {
                push(table);
                ClassDesc type = pushKey(key);
                push(value);
                setIndex(type, function.describe(table), line);
            }
            default -> throw new IllegalStateException("not a global variable or an element");
        }
    }

    /// Pushes the global variables and the name of one of them.
    void pushGlobal(LuaString name) {
        pushState();
        code.getfield(Names.STATE, "globals", Names.TABLE);
        constants.push(code, name);
    }

    private void text(@Nullable String text) {
        if (text == null) {
            code.aconst_null();
        } else {
            code.loadConstant(text);
        }
    }

    /// Calls an operator with a state and names; its operands are on the stack.
    private void operator(String name, int operands, @Nullable String what, int line) {
        pushState();
        text(what);
        code.lineNumber(line);
        var types = new ArrayList<ClassDesc>(java.util.Collections.nCopies(operands, Names.OBJECT));
        types.add(Names.STATE);
        types.add(Names.STRING);
        code.invokestatic(Names.OPS, name, MethodTypeDesc.of(Names.OBJECT, types));
    }

    private void binary(Expression.Binary binary) {
        switch (binary.operator()) {
            case CONCAT -> concat(binary);
            case ADD, SUBTRACT, MULTIPLY, DIVIDE, MODULO, POWER -> {
                push(binary.left());
                push(binary.right());
                operator(
                        binary.operator().name().toLowerCase(java.util.Locale.ROOT),
                        2,
                        function.describeAll(List.of(binary.left(), binary.right())),
                        binary.line());
            }
            default -> truth(binary);
        }
    }

    /// Joins a whole chain at once.
    private void concat(Expression.Binary binary) {
        List<Expression> operands = binary.chain();
        array(operands);
        pushState();
        text(function.describeAll(operands));
        code.lineNumber(binary.line());
        code.invokestatic(
                Names.OPS,
                "concat",
                MethodTypeDesc.of(Names.OBJECT, Names.OBJECTS, Names.STATE, Names.STRING));
    }

    private void array(List<Expression> values) {
        code.loadConstant(values.size()).anewarray(Names.OBJECT);
        for (int i = 0; i < values.size(); i++) {
            code.dup().loadConstant(i);
            push(values.get(i));
            code.aastore();
        }
    }

    /// Pushes `left` if it is true or false, as wanted, and `right` otherwise.
    private void either(Expression left, Expression right, boolean wanted) {
        Label end = code.newLabel();
        push(left);
        code.dup();
        jumpIfTrue(wanted, end);
        code.pop();
        push(right);
        code.labelBinding(end);
    }

    private void jumpIfTrue(boolean wanted, Label target) {
        code.invokestatic(Names.OPS, "isTrue", MethodTypeDesc.of(Names.FLAG, Names.OBJECT));
        jump(wanted, target);
    }

    private void jump(boolean wanted, Label target) {
        if (wanted) {
            code.ifne(target);
        } else {
            code.ifeq(target);
        }
    }

    /// Pushes true or false.
    private void truth(Expression expression) {
        Label no = code.newLabel();
        Label end = code.newLabel();
        jumpIf(expression, false, no);
        code.getstatic(Names.BOOLEAN, "TRUE", Names.BOOLEAN).goto_(end);
        code.labelBinding(no);
        code.getstatic(Names.BOOLEAN, "FALSE", Names.BOOLEAN);
        code.labelBinding(end);
    }

    /// Jumps if the expression is true, or if it is false, as wanted.
    void jumpIf(Expression expression, boolean wanted, Label target) {
        switch (expression) {
            case Expression.Not(Expression operand) -> jumpIf(operand, !wanted, target);
            case Expression.And(Expression left, Expression right) ->
                    jumpIfBoth(left, right, false, wanted, target);
            case Expression.Or(Expression left, Expression right) ->
                    jumpIfBoth(left, right, true, wanted, target);
            case Expression.Bool(boolean value) -> {
                if (value == wanted) {
                    code.goto_(target);
                }
            }
            case Expression.Binary binary when binary.operator().compares() ->
                    jumpIfCompared(binary, wanted, target);
            default -> {
                push(expression);
                jumpIfTrue(wanted, target);
            }
        }
    }

    /// @param decisive the truth of `left` that decides alone: true for `or`, false for `and`
    private void jumpIfBoth(
            Expression left, Expression right, boolean decisive, boolean wanted, Label target) {
        if (wanted == decisive) {
            jumpIf(left, decisive, target);
            jumpIf(right, wanted, target);
            return;
        }
        Label end = code.newLabel();
        jumpIf(left, decisive, end);
        jumpIf(right, wanted, target);
        code.labelBinding(end);
    }

    private void jumpIfCompared(Expression.Binary binary, boolean wanted, Label target) {
        boolean numbers =
                NumberTypes.isNumber(binary.left()) && NumberTypes.isNumber(binary.right());
        if (numbers) {
            pushNumber(binary.left());
            pushNumber(binary.right());
            jumpIfCompared(binary.operator(), wanted, target);
            return;
        }
        push(binary.left());
        push(binary.right());
        pushState();
        code.lineNumber(binary.line());
        String name =
                switch (binary.operator()) {
                    case EQUAL, NOT_EQUAL -> "equal";
                    case LESS -> "less";
                    case LESS_OR_EQUAL -> "lessOrEqual";
                    case GREATER -> "greater";
                    default -> "greaterOrEqual";
                };
        code.invokestatic(
                Names.OPS,
                name,
                MethodTypeDesc.of(Names.FLAG, Names.OBJECT, Names.OBJECT, Names.STATE));
        jump(wanted == (binary.operator() != Expression.Operator.NOT_EQUAL), target);
    }

    /// Compares two numbers on the stack. Every ordering or equality test with NaN is false.
    private void jumpIfCompared(Expression.Operator operator, boolean wanted, Label target) {
        switch (operator) {
            case LESS, LESS_OR_EQUAL -> code.dcmpg();
            default -> code.dcmpl();
        }
        switch (operator) {
            case EQUAL -> jump(!wanted, target);
            case NOT_EQUAL -> jump(wanted, target);
            case LESS -> {
                if (wanted) {
                    code.iflt(target);
                } else {
                    code.ifge(target);
                }
            }
            case LESS_OR_EQUAL -> {
                if (wanted) {
                    code.ifle(target);
                } else {
                    code.ifgt(target);
                }
            }
            case GREATER -> {
                if (wanted) {
                    code.ifgt(target);
                } else {
                    code.ifle(target);
                }
            }
            default -> {
                if (wanted) {
                    code.ifge(target);
                } else {
                    code.iflt(target);
                }
            }
        }
    }

    // Calls

    /// Pushes all values of an expression, in the form in which functions return them.
    void pushAll(Expression expression) {
        pushAll(expression, false);
    }

    /// @param tail whether a call is left to the caller of this function; see [dev.dunlin.lua.PendingCall]
    void pushAll(Expression expression, boolean tail) {
        switch (expression) {
            case Expression.Dots _ -> code.aload(function.parameters.size() + 1);
            case Expression.Call(Expression callee, List<Expression> arguments, int line) -> {
                push(callee);
                call(arguments, 0, function.describe(callee), line, tail);
            }
            case Expression.MethodCall(
                            Expression object,
                            LuaString name,
                            List<Expression> arguments,
                            int line) -> {
                push(object);
                code.dup();
                constants.push(code, name);
                index(Names.TEXT, function.describe(object), line);
                code.swap();
                call(arguments, 1, "method '" + name + "'", line, tail);
            }
            default -> push(expression);
        }
    }

    /// Calls the function that is on the stack.
    ///
    /// @param pushed how many arguments are already there, 0 or 1
    private void call(
            List<Expression> arguments, int pushed, @Nullable String what, int line, boolean tail) {
        int count = pushed + arguments.size();
        boolean open = !arguments.isEmpty() && arguments.getLast().hasManyValues();
        if (!tail && !open && count <= DIRECT_MAX) {
            arguments.forEach(this::push);
            operator("call", count + 1, what, line);
            return;
        }
        if (pushed == 1) {
            int object = takeSlots(1);
            code.astore(object);
            values(arguments, object);
            releaseSlots(object);
        } else {
            values(arguments, -1);
        }
        pushState();
        text(what);
        code.lineNumber(line);
        code.invokestatic(
                tail ? Names.PENDING_CALL : Names.OPS,
                tail ? "of" : "callAll",
                MethodTypeDesc.of(
                        Names.OBJECT, Names.OBJECT, Names.OBJECTS, Names.STATE, Names.STRING));
    }

    /// Pushes an array of all values of these expressions.
    void values(List<Expression> expressions) {
        values(expressions, -1);
    }

    /// @param first local variable with a value that comes first, or -1
    private void values(List<Expression> expressions, int first) {
        boolean open = !expressions.isEmpty() && expressions.getLast().hasManyValues();
        int fixed = expressions.size() - (open ? 1 : 0);
        int offset = first < 0 ? 0 : 1;
        code.loadConstant(fixed + offset).anewarray(Names.OBJECT);
        if (first >= 0) {
            code.dup().iconst_0().aload(first).aastore();
        }
        for (int i = 0; i < fixed; i++) {
            code.dup().loadConstant(i + offset);
            push(expressions.get(i));
            code.aastore();
        }
        if (open) {
            pushAll(expressions.getLast());
            pushState();
            code.invokestatic(
                    Names.OPS,
                    "join",
                    MethodTypeDesc.of(Names.OBJECTS, Names.OBJECTS, Names.OBJECT, Names.STATE));
        }
    }

    private void closure(FunctionBody body) {
        code.aload(0);
        pushState();
        code.loadConstant(body.number);
        code.loadConstant(body.outer.size()).anewarray(Names.OBJECT);
        for (int i = 0; i < body.outer.size(); i++) {
            code.dup().loadConstant(i).aload(slotOf(body.outer.get(i))).aastore();
        }
        code.invokevirtual(
                Names.CLOSURE,
                "create",
                MethodTypeDesc.of(Names.CLOSURE, Names.STATE, Names.INT, Names.OBJECTS));
    }

    // Table constructors

    private void table(Expression.Table table) {
        List<Expression.Field> fields = table.fields();

        code.new_(Names.TABLE).dup();
        pushState();
        code.loadConstant(Expression.Table.sizeHint(table.elements()));
        code.loadConstant(Expression.Table.sizeHint(table.keys()));
        code.lineNumber(table.line());
        code.invokespecial(
                Names.TABLE,
                "<init>",
                MethodTypeDesc.of(Names.VOID, Names.STATE, Names.INT, Names.INT));
        if (fields.size() >= LITERALS_MIN && fields.stream().allMatch(ExpressionCode::isLiteral)) {
            literals(fields);
            return;
        }
        fill(fields, table.elements());
    }

    /// Sets elements with keys at once, and the others in groups.
    private void fill(List<Expression.Field> fields, int elements) {
        int used = usedSlots();
        int waiting = 0;
        int index = 1;
        for (Expression.Field field : fields) {
            if (field.key() != null) {
                code.dup();
                push(field.key());
                push(field.value());
                code.lineNumber(field.line());
                code.invokevirtual(
                        Names.TABLE,
                        "set",
                        MethodTypeDesc.of(Names.VOID, Names.OBJECT, Names.OBJECT));
            } else if (index + waiting > elements) {
                setWaiting(used, waiting, index);
                index += waiting;
                waiting = 0;
                code.dup().loadConstant(index);
                pushAll(field.value());
                code.invokestatic(
                        Names.FUNCTION, "all", MethodTypeDesc.of(Names.OBJECTS, Names.OBJECT));
                code.invokevirtual(
                        Names.TABLE,
                        "setAll",
                        MethodTypeDesc.of(Names.VOID, Names.INT, Names.OBJECTS));
            } else {
                push(field.value());
                code.astore(takeSlots(1));
                if (++waiting == Expression.Table.WAITING_MAX) {
                    setWaiting(used, waiting, index);
                    index += waiting;
                    waiting = 0;
                    releaseSlots(used);
                }
            }
        }
        setWaiting(used, waiting, index);
        releaseSlots(used);
    }

    private void setWaiting(int firstSlot, int count, int firstIndex) {
        for (int i = 0; i < count; i++) {
            code.dup().loadConstant(firstIndex + i).aload(firstSlot + i);
            code.invokevirtual(
                    Names.TABLE, "set", MethodTypeDesc.of(Names.VOID, Names.INT, Names.OBJECT));
        }
    }

    private static boolean isLiteral(Expression.Field field) {
        return (field.key() == null || field.key() instanceof Expression.Text)
                && (field.value() instanceof Expression.Text
                        || field.value() instanceof Expression.Numeral);
    }

    private void literals(List<Expression.Field> fields) {
        Object[] pairs = state.newValues(2 * fields.size());
        int index = 1;
        for (int i = 0; i < fields.size(); i++) {
            state.step();
            Expression.Field field = fields.get(i);
            pairs[2 * i] =
                    field.key() instanceof Expression.Text(LuaString name)
                            ? name
                            : (Object) (double) index++;
            pairs[2 * i + 1] =
                    field.value() instanceof Expression.Text(LuaString text)
                            ? text
                            : (Object) ((Expression.Numeral) field.value()).value();
        }
        code.dup();
        constants.push(code, pairs);
        code.invokevirtual(Names.TABLE, "setPairs", MethodTypeDesc.of(Names.VOID, Names.OBJECTS));
    }
}
