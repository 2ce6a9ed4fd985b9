// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.vector;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.vector.FilterTerm.Numeric;
import dev.dunlin.node.command.vector.FilterTerm.Operator;
import dev.dunlin.node.resp.RespError;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides which elements VSIM may return, by a condition on their attributes.
///
/// The work is the length of the expression times that of the attributes, and a client chooses both. So a filter has a deadline, after which
/// it accepts nothing and has a [#failure].
///
/// Thread: one.
final class VectorFilter {
    private static final RespError TOO_SLOW =
            RespError.of(
                    "ERR FILTER took longer than busy-reply-threshold; use a shorter expression or a lower FILTER-EF, or leave out NOTHREAD");
    private static final RespError NO_ROOM =
            RespError.of("ERR FILTER needs more of the Java heap than is free; raise DUNLIN_HEAP");

    /// What a byte of an expression or attribute may take once it is parsed, as in `[1,1,1]`.
    static final int PARSED_BYTES = 24;

    /// How many bytes or terms are handled between two readings of the clock.
    private static final int WORK_PER_CHECK = 1 << 16;

    private long startNs;
    private long limitNs = Long.MAX_VALUE;
    private long work;
    private @Nullable RespError failure;
    private final List<FilterTerm> terms;
    private final ArrayDeque<FilterTerm> values = new ArrayDeque<>();
    private final JsonFields fields = new JsonFields();
    private byte[] json = new byte[256];

    VectorFilter(byte[] expression) throws FilterParser.SyntaxException {
        HeapRoom.require((long) PARSED_BYTES * expression.length);
        String text = new String(expression, ISO_8859_1);
        int end = text.indexOf('\0');
        this.terms = FilterParser.parse(end < 0 ? text : text.substring(0, end));
    }

    /// Starts the deadline for a part of the search during which no other client is served.
    ///
    /// @param limitMs 0 for none
    void startDeadline(long limitMs) {
        startNs = System.nanoTime();
        limitNs = limitMs <= 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(limitMs);
    }

    /// {@return why the filter has given up, or null}
    @Nullable RespError failure() {
        return failure;
    }

    /// Counts work. {@return whether the filter may go on}
    private boolean mayWork(long more) {
        work += more;
        if (work >= WORK_PER_CHECK && failure == null) {
            work = 0;
            if (System.nanoTime() - startNs > limitNs) {
                failure = TOO_SLOW;
            } else if (!HeapBudget.hasRoom(HeapBudget.UNCHECKED_BYTES + PARSED_BYTES * more)) {
                failure = NO_ROOM;
            }
        }
        return failure == null;
    }

    /// {@return whether an attribute meets the condition; one without a field that the condition names does not}
    boolean accepts(long attribute, int bytes) {
        if (!mayWork(bytes)) {
            return false;
        }
        if (json.length < bytes) {
            json = new byte[Math.max(bytes, json.length * 2)];
        }
        Memory.copyOut(attribute, json, 0, bytes);
        fields.open(json, bytes);
        values.clear();
        for (FilterTerm term : terms) {
            if (!mayWork(term instanceof FilterTerm.Field ? bytes : 1)) {
                return false;
            }
            FilterTerm value =
                    switch (term) {
                        case FilterTerm.Field(String name) -> fields.find(name);
                        case Operator operator -> apply(operator);
                        default -> term;
                    };
            if (value == null) {
                return false;
            }
            values.push(value);
        }
        return values.pop().isTrue() && failure == null;
    }

    private FilterTerm apply(Operator operator) {
        FilterTerm right = values.pop();
        if (operator == Operator.NOT) {
            return Numeric.of(!right.isTrue());
        }
        FilterTerm left = values.pop();
        return switch (operator) {
            case POWER -> new Numeric(Math.pow(left.number(), right.number()));
            case TIMES -> new Numeric(left.number() * right.number());
            case DIVIDE -> new Numeric(left.number() / right.number());
            case REMAINDER -> new Numeric(left.number() % right.number());
            case PLUS -> new Numeric(left.number() + right.number());
            case MINUS -> new Numeric(left.number() - right.number());
            case MORE -> Numeric.of(left.number() > right.number());
            case AT_LEAST -> Numeric.of(left.number() >= right.number());
            case LESS -> Numeric.of(left.number() < right.number());
            case AT_MOST -> Numeric.of(left.number() <= right.number());
            case EQUAL -> Numeric.of(left.isSame(right));
            case DIFFERENT -> Numeric.of(!left.isSame(right));
            case IN -> Numeric.of(isIn(left, right));
            case AND -> Numeric.of(left.isTrue() && right.isTrue());
            case OR -> Numeric.of(left.isTrue() || right.isTrue());
            case OPEN, CLOSE, NOT -> throw Invariant.broken("operator " + operator);
        };
    }

    /// {@return whether a value is one of several, or a text is part of another one}
    private boolean isIn(FilterTerm wanted, FilterTerm where) {
        return switch (where) {
            case FilterTerm.Tuple(List<FilterTerm> terms) ->
                    terms.stream().takeWhile(_ -> mayWork(1)).anyMatch(wanted::isSame);
            case FilterTerm.Text(String all) ->
                    wanted instanceof FilterTerm.Text(String part) && contains(all, part);
            default -> false;
        };
    }

    private boolean contains(String all, String part) {
        for (int at = 0;
                at <= all.length() - part.length() && mayWork(1 + part.length() / Long.SIZE);
                at++) {
            if (all.startsWith(part, at)) {
                return true;
            }
        }
        return false;
    }
}
