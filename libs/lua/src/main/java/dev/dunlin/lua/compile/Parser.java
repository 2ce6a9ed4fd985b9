// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua.compile;

import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.Ops;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the statements of a script, and finds out which variable each name means. Error messages are those of Lua 5.1.
final class Parser {
    private static final int NESTING_MAX = 200;
    private static final int VARIABLES_MAX = 200;
    private static final int OUTER_VARIABLES_MAX = 255;

    /// Chains of operators, suffixes and `elseif` are compiled by recursion. This many may lie on one path through the tree.
    private static final int LINKS_MAX = 32_768;

    private static final int UNARY_PRIORITY = 8;
    private static final LuaString SELF = LuaString.of("self");
    private static final LuaString OLD_ARGUMENTS = LuaString.of("arg");

    private final Lexer lexer;
    private final List<FunctionBody> functions = new ArrayList<>();

    /// The variables that are visible now, inner ones last.
    private final List<Variable> visible = new ArrayList<>();

    private FunctionBody function;
    private int nesting;
    private int loops;
    private int links;

    private Parser(Lexer lexer) {
        this.lexer = lexer;
        this.function = new FunctionBody(0, null, 0);
        function.takesMore = true;
        functions.add(function);
    }

    /// {@return all functions of a script, the script itself first}
    ///
    /// @param name the script's name in error messages
    /// @throws LuaError when it is not valid
    static List<FunctionBody> parse(byte[] source, String name, LuaState state) {
        if (source.length > 0 && source[0] == 27) {
            throw LuaError.inSyntax(name + ": bytecode is not accepted");
        }
        var parser = new Parser(new Lexer(source, name, state));
        parser.lexer.next();
        parser.function.statements = parser.block();
        parser.require(Token.EOF);
        parser.function.lastLine = parser.lexer.line();
        return parser.functions;
    }

    // Tokens

    private boolean is(Token token) {
        return lexer.token() == token;
    }

    private boolean takeIf(Token token) {
        if (is(token)) {
            lexer.next();
            return true;
        }
        return false;
    }

    private void require(Token token) {
        if (!is(token)) {
            throw lexer.error("'" + token.text() + "' expected");
        }
    }

    private void take(Token token) {
        require(token);
        lexer.next();
    }

    /// Consumes the token that closes `opening`.
    private void takeClosing(Token token, Token opening, int line) {
        if (!is(token)) {
            if (line == lexer.line()) {
                require(token);
            }
            throw lexer.error(
                    "'"
                            + token.text()
                            + "' expected (to close '"
                            + opening.text()
                            + "' at line "
                            + line
                            + ")");
        }
        lexer.next();
    }

    private LuaString takeName() {
        require(Token.NAME);
        LuaString name = lexer.string();
        lexer.next();
        return name;
    }

    private void enter() {
        if (++nesting > NESTING_MAX) {
            throw lexer.plainError("chunk has too many syntax levels");
        }
    }

    private void countLink() {
        if (++links > LINKS_MAX) {
            throw tooMany(LINKS_MAX, "operations in one expression or branches in one if");
        }
    }

    // Variables

    private Variable declare(LuaString name) {
        var variable = new Variable(name, function);
        function.variables.add(variable);
        return variable;
    }

    private void show(Variable variable) {
        long own = visible.stream().filter(v -> v.owner == function).count();
        if (own >= VARIABLES_MAX) {
            throw tooMany(VARIABLES_MAX, "local variables");
        }
        visible.add(variable);
    }

    private LuaError tooMany(int max, String what) {
        String where =
                function.parent == null ? "main function" : "function at line " + function.line;
        return lexer.plainError(where + " has more than " + max + " " + what);
    }

    private void hideFrom(int count) {
        visible.subList(count, visible.size()).clear();
    }

    private Expression variable(LuaString name) {
        for (int i = visible.size() - 1; i >= 0; i--) {
            Variable found = visible.get(i);
            if (found.name.equals(name)) {
                found.isUsed = true;
                for (FunctionBody f = function; f != found.owner; f = outerOf(f)) {
                    found.captured = true;
                    if (!f.outer.contains(found)) {
                        if (f.outer.size() == OUTER_VARIABLES_MAX) {
                            throw tooMany(OUTER_VARIABLES_MAX, "upvalues");
                        }
                        f.outer.add(found);
                    }
                }
                return new Expression.Local(found);
            }
        }
        return new Expression.Global(name, lexer.lastLine());
    }

    private static FunctionBody outerOf(FunctionBody body) {
        return java.util.Objects.requireNonNull(body.parent);
    }

    // Statements

    private boolean endsBlock() {
        return switch (lexer.token()) {
            case ELSE, ELSEIF, END, EOF, UNTIL -> true;
            default -> false;
        };
    }

    private List<Statement> block() {
        int before = visible.size();
        List<Statement> statements = openBlock();
        hideFrom(before);
        return statements;
    }

    /// Reads a block whose variables stay visible.
    private List<Statement> openBlock() {
        enter();
        var statements = new ArrayList<Statement>();
        boolean last = false;
        int outerLinks = links;
        while (!last && !endsBlock()) {
            Statement statement = statement();
            links = outerLinks;
            last = statement instanceof Statement.Return || statement instanceof Statement.Break;
            statements.add(statement);
            takeIf(Token.SEMICOLON);
        }
        nesting--;
        return statements;
    }

    private Statement statement() {
        int line = lexer.line();
        return switch (lexer.token()) {
            case IF -> ifStatement(line);
            case WHILE -> {
                lexer.next();
                Expression condition = expression();
                take(Token.DO);
                List<Statement> body = loopBody();
                takeClosing(Token.END, Token.WHILE, line);
                yield new Statement.While(condition, body);
            }
            case DO -> {
                lexer.next();
                List<Statement> body = block();
                takeClosing(Token.END, Token.DO, line);
                yield new Statement.Block(body);
            }
            case FOR -> forStatement(line);
            case REPEAT -> {
                lexer.next();
                int before = visible.size();
                loops++;
                List<Statement> body = openBlock();
                loops--;
                takeClosing(Token.UNTIL, Token.REPEAT, line);
                Expression condition = expression();
                hideFrom(before);
                yield new Statement.Repeat(body, condition);
            }
            case FUNCTION -> functionStatement(line);
            case LOCAL -> {
                lexer.next();
                yield takeIf(Token.FUNCTION) ? localFunction() : declaration(line);
            }
            case RETURN -> {
                lexer.next();
                List<Expression> values =
                        endsBlock() || is(Token.SEMICOLON) ? List.of() : expressions();
                var result = new Statement.Return(values, line);
                function.hasTailCall |= result.isTailCall();
                yield result;
            }
            case BREAK -> {
                lexer.next();
                if (loops == 0) {
                    throw lexer.error("no loop to break");
                }
                yield new Statement.Break();
            }
            default -> expressionStatement();
        };
    }

    private List<Statement> loopBody() {
        loops++;
        List<Statement> body = block();
        loops--;
        return body;
    }

    private Statement ifStatement(int line) {
        countLink();
        lexer.next();
        int branches = links;
        Expression condition = expression();
        links = branches;
        take(Token.THEN);
        List<Statement> body = block();
        List<Statement> otherwise = List.of();
        if (is(Token.ELSEIF)) {
            otherwise = List.of(ifStatement(line));
            return new Statement.If(condition, body, otherwise);
        }
        if (takeIf(Token.ELSE)) {
            otherwise = block();
        }
        takeClosing(Token.END, Token.IF, line);
        return new Statement.If(condition, body, otherwise);
    }

    private Statement forStatement(int line) {
        lexer.next();
        LuaString first = takeName();
        int before = visible.size();
        Statement loop =
                switch (lexer.token()) {
                    case ASSIGN -> countingLoop(first);
                    case COMMA, IN -> iteratingLoop(first);
                    default -> throw lexer.error("'=' or 'in' expected");
                };
        hideFrom(before);
        takeClosing(Token.END, Token.FOR, line);
        return loop;
    }

    private Statement countingLoop(LuaString name) {
        lexer.next();
        Expression start = expression();
        take(Token.COMMA);
        Expression limit = expression();
        Expression step = takeIf(Token.COMMA) ? expression() : null;
        take(Token.DO);
        int line = lexer.lastLine();
        Variable variable = declare(name);
        variable.values.add(new Expression.Numeral(0));
        show(variable);
        return new Statement.CountingLoop(variable, start, limit, step, loopBody(), line);
    }

    private Statement iteratingLoop(LuaString first) {
        var names = new ArrayList<>(List.of(first));
        while (takeIf(Token.COMMA)) {
            names.add(takeName());
        }
        take(Token.IN);
        int line = lexer.line();
        List<Expression> values = expressions();
        take(Token.DO);
        List<Variable> variables = names.stream().map(this::declare).toList();
        variables.forEach(variable -> {
            variable.values.add(null);
            show(variable);
        });
        return new Statement.IteratingLoop(variables, values, loopBody(), line);
    }

    private Statement functionStatement(int line) {
        lexer.next();
        Expression target = variable(takeName());
        boolean method = false;
        while (!method && (is(Token.DOT) || is(Token.COLON))) {
            countLink();
            method = is(Token.COLON);
            lexer.next();
            target =
                    new Expression.Index(target, new Expression.Text(takeName()), lexer.lastLine());
        }
        var value = new Expression.Function(body(method, line));
        noteAssignment(target, value);
        return new Statement.Assignment(List.of(target), List.of(value), line);
    }

    private Statement localFunction() {
        Variable variable = declare(takeName());
        show(variable);
        var value = new Expression.Function(body(false, lexer.line()));
        // The function may call itself, so the variable is used before it has its value.
        variable.usedEarly = variable.captured;
        variable.values.add(null);
        return new Statement.LocalFunction(variable, value);
    }

    private Statement declaration(int line) {
        var names = new ArrayList<LuaString>();
        do {
            names.add(takeName());
        } while (takeIf(Token.COMMA));
        List<Expression> values = takeIf(Token.ASSIGN) ? expressions() : List.of();
        var variables = new ArrayList<Variable>();
        for (int i = 0; i < names.size(); i++) {
            Variable variable = declare(names.get(i));
            variable.values.add(i < values.size() ? values.get(i) : null);
            variables.add(variable);
        }
        variables.forEach(this::show);
        return new Statement.Declaration(variables, values, line);
    }

    private Statement expressionStatement() {
        Expression first = suffixed();
        if (first instanceof Expression.Call || first instanceof Expression.MethodCall) {
            return new Statement.Call(first);
        }
        var targets = new ArrayList<Expression>();
        targets.add(assignable(first));
        while (takeIf(Token.COMMA)) {
            targets.add(assignable(suffixed()));
            if (targets.size() > NESTING_MAX - nesting) {
                throw tooMany(NESTING_MAX - nesting, "variables in assignment");
            }
        }
        take(Token.ASSIGN);
        List<Expression> values = expressions();
        for (int i = 0; i < targets.size(); i++) {
            noteAssignment(targets.get(i), i < values.size() ? values.get(i) : null);
        }
        return new Statement.Assignment(targets, values, lexer.lastLine());
    }

    private Expression assignable(Expression target) {
        return switch (target) {
            case Expression.Local _, Expression.Global _, Expression.Index _ -> target;
            default -> throw lexer.error("syntax error");
        };
    }

    private static void noteAssignment(Expression target, @Nullable Expression value) {
        if (target instanceof Expression.Local(Variable variable)) {
            variable.changes = true;
            variable.values.add(value);
        }
    }

    // Functions

    private FunctionBody body(boolean method, int line) {
        var body = new FunctionBody(functions.size(), function, line);
        functions.add(body);
        int outerLoops = loops;
        int before = visible.size();
        function = body;
        loops = 0;
        if (method) {
            parameter(SELF);
        }
        take(Token.OPEN);
        while (!is(Token.CLOSE)) {
            if (takeIf(Token.DOTS)) {
                body.takesMore = true;
                break;
            }
            if (!is(Token.NAME)) {
                throw lexer.error("<name> or '...' expected");
            }
            parameter(takeName());
            if (!takeIf(Token.COMMA)) {
                break;
            }
            if (is(Token.CLOSE)) {
                throw lexer.error("<name> or '...' expected");
            }
        }
        if (body.takesMore) {
            Variable old = declare(OLD_ARGUMENTS);
            old.values.add(null);
            show(old);
            body.oldArguments = old;
        }
        take(Token.CLOSE);
        body.statements = block();
        hideFrom(before);
        function = outerOf(body);
        loops = outerLoops;
        takeClosing(Token.END, Token.FUNCTION, line);
        return body;
    }

    private void parameter(LuaString name) {
        Variable variable = declare(name);
        variable.values.add(null);
        function.parameters.add(variable);
        show(variable);
    }

    // Expressions

    private List<Expression> expressions() {
        var all = new ArrayList<Expression>();
        all.add(expression());
        while (takeIf(Token.COMMA)) {
            readLast(all);
            all.add(expression());
        }
        return all;
    }

    private void readLast(List<Expression> all) {
        all.add(all.removeLast().readAt(lexer.lastLine()));
    }

    private Expression expression() {
        return expression(0);
    }

    /// An operator with two operands, and how tightly it binds on either side.
    private record Priority(int left, int right) {}

    private static @Nullable Priority priority(Token token) {
        return switch (token) {
            case PLUS, MINUS -> new Priority(6, 6);
            case TIMES, DIVIDED, MODULO -> new Priority(7, 7);
            case POWER -> new Priority(10, 9);
            case CONCAT -> new Priority(5, 4);
            case EQ, NE, LESS, LE, GREATER, GE -> new Priority(3, 3);
            case AND -> new Priority(2, 2);
            case OR -> new Priority(1, 1);
            default -> null;
        };
    }

    /// Reads an expression up to the first operator that binds no more tightly than `limit`.
    private Expression expression(int limit) {
        enter();
        Expression left = operand();
        Priority priority = priority(lexer.token());
        while (priority != null && priority.left > limit) {
            Token operator = lexer.token();
            lexer.next();
            left = left.readAt(lexer.lastLine());
            Expression right = expression(priority.right);
            left = binary(operator, left, right, lexer.lastLine());
            if (!(left instanceof Expression.Numeral)) {
                countLink();
            }
            priority = priority(lexer.token());
        }
        nesting--;
        return left;
    }

    private static Expression binary(Token token, Expression left, Expression right, int line) {
        var operator =
                switch (token) {
                    case PLUS -> Expression.Operator.ADD;
                    case MINUS -> Expression.Operator.SUBTRACT;
                    case TIMES -> Expression.Operator.MULTIPLY;
                    case DIVIDED -> Expression.Operator.DIVIDE;
                    case MODULO -> Expression.Operator.MODULO;
                    case POWER -> Expression.Operator.POWER;
                    case CONCAT -> Expression.Operator.CONCAT;
                    case EQ -> Expression.Operator.EQUAL;
                    case NE -> Expression.Operator.NOT_EQUAL;
                    case LESS -> Expression.Operator.LESS;
                    case LE -> Expression.Operator.LESS_OR_EQUAL;
                    case GREATER -> Expression.Operator.GREATER;
                    case GE -> Expression.Operator.GREATER_OR_EQUAL;
                    default -> null;
                };
        if (operator != null) {
            Expression constant = operator.calculates() ? constant(operator, left, right) : null;
            return constant != null ? constant : new Expression.Binary(operator, left, right, line);
        }
        return token == Token.AND
                ? new Expression.And(left, right)
                : new Expression.Or(left, right);
    }

    /// {@return the result of an operation with two literals, null when there is none yet} Lua leaves divisions by zero to the script.
    private static @Nullable Expression constant(
            Expression.Operator operator, Expression left, Expression right) {
        if (!(literal(left) instanceof Expression.Numeral(double a))
                || !(literal(right) instanceof Expression.Numeral(double b))) {
            return null;
        }
        double result =
                switch (operator) {
                    case ADD -> a + b;
                    case SUBTRACT -> a - b;
                    case MULTIPLY -> a * b;
                    case DIVIDE -> b == 0 ? Double.NaN : a / b;
                    case MODULO -> b == 0 ? Double.NaN : Ops.modulo(a, b);
                    default -> Math.pow(a, b);
                };
        return Double.isNaN(result) ? null : new Expression.Numeral(result);
    }

    private static Expression literal(Expression expression) {
        return expression instanceof Expression.Single(Expression inner)
                ? literal(inner)
                : expression;
    }

    private Expression operand() {
        return switch (lexer.token()) {
            case NOT -> {
                lexer.next();
                yield new Expression.Not(expression(UNARY_PRIORITY));
            }
            case MINUS -> {
                lexer.next();
                Expression operand = expression(UNARY_PRIORITY);
                yield literal(operand) instanceof Expression.Numeral(double value)
                        ? new Expression.Numeral(-value)
                        : new Expression.Negative(operand, lexer.lastLine());
            }
            case LENGTH -> {
                lexer.next();
                yield new Expression.Length(expression(UNARY_PRIORITY), lexer.lastLine());
            }
            default -> simple();
        };
    }

    private Expression simple() {
        Expression constant =
                switch (lexer.token()) {
                    case NUMBER -> new Expression.Numeral(lexer.number());
                    case STRING -> new Expression.Text(lexer.string());
                    case NIL -> new Expression.Nil();
                    case TRUE -> new Expression.Bool(true);
                    case FALSE -> new Expression.Bool(false);
                    case DOTS -> {
                        if (!function.takesMore) {
                            throw lexer.error("cannot use '...' outside a vararg function");
                        }
                        function.usesDots = true;
                        yield new Expression.Dots();
                    }
                    default -> null;
                };
        if (constant != null) {
            lexer.next();
            return constant;
        }
        if (is(Token.OPEN_BRACE)) {
            return table();
        }
        if (is(Token.FUNCTION)) {
            int line = lexer.line();
            lexer.next();
            return new Expression.Function(body(false, line));
        }
        return suffixed();
    }

    /// Reads a name or an expression in parentheses, and the indexes and calls that follow it.
    private Expression suffixed() {
        Expression left = primary();
        while (true) {
            switch (lexer.token()) {
                case DOT -> {
                    lexer.next();
                    left =
                            new Expression.Index(
                                    left, new Expression.Text(takeName()), lexer.lastLine());
                }
                case OPEN_BRACKET -> {
                    lexer.next();
                    Expression key = expression();
                    take(Token.CLOSE_BRACKET);
                    left = new Expression.Index(left, key, lexer.lastLine());
                }
                case COLON -> {
                    lexer.next();
                    LuaString name = takeName();
                    int line = lexer.line();
                    left =
                            new Expression.MethodCall(
                                    left.readAt(lexer.lastLine()), name, arguments(), line);
                }
                case OPEN, STRING, OPEN_BRACE -> {
                    int line = lexer.line();
                    left = new Expression.Call(left, arguments(), line);
                }
                default -> {
                    return left;
                }
            }
            countLink();
        }
    }

    private Expression primary() {
        int line = lexer.line();
        if (is(Token.NAME)) {
            LuaString name = takeName();
            return variable(name);
        }
        if (takeIf(Token.OPEN)) {
            Expression inner = expression();
            takeClosing(Token.CLOSE, Token.OPEN, line);
            return new Expression.Single(inner.readAt(lexer.lastLine()));
        }
        throw lexer.error("unexpected symbol");
    }

    private List<Expression> arguments() {
        int line = lexer.line();
        return switch (lexer.token()) {
            case STRING -> {
                var text = new Expression.Text(lexer.string());
                lexer.next();
                yield List.of(text);
            }
            case OPEN_BRACE -> List.of(table());
            case OPEN -> {
                if (line != lexer.lastLine()) {
                    throw lexer.error("ambiguous syntax (function call x new statement)");
                }
                lexer.next();
                List<Expression> all = is(Token.CLOSE) ? List.of() : expressions();
                takeClosing(Token.CLOSE, Token.OPEN, line);
                if (!all.isEmpty()) {
                    readLast(all);
                }
                yield all;
            }
            default -> throw lexer.error("function arguments expected");
        };
    }

    private Expression table() {
        int line = lexer.line();
        take(Token.OPEN_BRACE);
        var fields = new ArrayList<Expression.Field>();
        int outerLinks = links;
        int longest = links;
        while (!is(Token.CLOSE_BRACE)) {
            readLastElement(fields);
            links = outerLinks;
            fields.add(field());
            longest = Math.max(longest, links);
            if (!takeIf(Token.COMMA) && !takeIf(Token.SEMICOLON)) {
                break;
            }
        }
        links = longest;
        takeClosing(Token.CLOSE_BRACE, Token.OPEN_BRACE, line);
        readLastElement(fields);
        return new Expression.Table(List.copyOf(fields), line);
    }

    private void readLastElement(List<Expression.Field> fields) {
        if (!fields.isEmpty() && fields.getLast().key() == null) {
            int line = lexer.lastLine();
            fields.add(new Expression.Field(null, fields.removeLast().value().readAt(line), line));
        }
    }

    private Expression.Field field() {
        Expression key = null;
        if (is(Token.NAME) && lexer.peek() == Token.ASSIGN) {
            key = new Expression.Text(takeName());
        } else if (takeIf(Token.OPEN_BRACKET)) {
            key = expression();
            take(Token.CLOSE_BRACKET);
        }
        if (key != null) {
            take(Token.ASSIGN);
        }
        return new Expression.Field(key, expression(), lexer.lastLine());
    }
}
