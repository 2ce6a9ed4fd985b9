// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides whether the operations of one key could have happened one at a time in a [Model], each at some moment between its
/// invocation and its completion (Wing and Gong's search with Lowe's memory of visited configurations).
///
/// A configuration consists of the first operation that is not placed yet, the operations after it that are already placed, the unknown
/// writes that are already placed, and the model's state. A read that is legal now and changes nothing is placed at once, without branching.
/// An unknown write may be placed at any later time or never.
public final class Linearizable<S> {
    /// The search gives up after this many configurations; they take about 64 MB.
    static final int CONFIGURATIONS_MAX = 1_000_000;

    /// With more unknown writes on one key, the result is unknown.
    static final int UNKNOWN_WRITES_MAX = 64;

    private static final int ILLEGAL = -1;

    private final Model<S> model;
    private final List<Operation> required;
    private final List<Operation> unknown;
    private final List<S> states = new ArrayList<>();
    private final Map<S, Integer> stateIds = new HashMap<>();

    private int deepest = -1;
    private List<Operation> stuckAt = List.of();
    private int stuckState;

    private Linearizable(Model<S> model, List<Operation> operations) {
        this.model = model;
        required =
                operations.stream()
                        .filter(Operation::ok)
                        .sorted(Comparator.comparingLong(Operation::invokeNs))
                        .toList();
        unknown =
                operations.stream()
                        .filter(each -> each.write() && each.kind() == Event.Kind.INFO)
                        .toList();
    }

    /// Judges the operations of one key.
    public static <S> CheckResult check(Model<S> model, List<Operation> operations) {
        var search = new Linearizable<>(model, operations);
        if (search.unknown.size() > UNKNOWN_WRITES_MAX) {
            return new CheckResult.Unknown(search.unknown.size() + " unknown writes on one key");
        }
        // A window of 64 operations is nearly always enough,
        // but one operation that takes very long may need a larger one.
        for (int windowWords = 1; ; windowWords *= 2) {
            CheckResult result = search.run(search.id(model.initial()), windowWords);
            if (result != null) {
                return result;
            }
        }
    }

    /// {@return the state after the operation, or [#ILLEGAL] if its result does not fit}
    private int step(int state, Operation operation) {
        Model.Step<S> step = model.apply().apply(states.get(state), operation);
        return operation.ok() && !Objects.equals(step.result(), operation.result())
                ? ILLEGAL
                : id(step.state());
    }

    private int id(S state) {
        return stateIds.computeIfAbsent(
                state,
                _ -> {
                    states.add(state);
                    return states.size() - 1;
                });
    }

    // A configuration as words: first (base + 1) << 32 | state, then the mask of unknown writes,
    // then the window. Returns null when the window is too narrow.
    private @Nullable CheckResult run(int start, int windowWords) {
        int words = 2 + windowWords;
        var visited = new ConfigurationSet(words);
        long[] stack = new long[words * 16];
        stack[0] = pack(0, start);
        int depth = 1;
        long[] current = new long[words];
        while (depth > 0) {
            depth--;
            System.arraycopy(stack, depth * words, current, 0, words);
            long minReturnNs = absorb(current, windowWords);
            if (minReturnNs < 0) {
                return null;
            }
            if (base(current) == required.size()) {
                return new CheckResult.Valid();
            }
            if (!visited.add(current, 0)) {
                continue;
            }
            if (visited.size() > CONFIGURATIONS_MAX) {
                return new CheckResult.Unknown(
                        "more than " + CONFIGURATIONS_MAX + " configurations on one key");
            }
            noteDepth(current, minReturnNs);
            int room = windowWords * 64 + unknown.size();
            if ((depth + room + 1) * words > stack.length) {
                stack =
                        Arrays.copyOf(
                                stack, Math.max(stack.length * 2, (depth + room + 1) * words));
            }
            int pushed = expand(current, windowWords, minReturnNs, stack, depth);
            if (pushed < 0) {
                return null;
            }
            depth += pushed;
        }
        return new CheckResult.Invalid(witness());
    }

    /// Places all reads that are legal now and advances the base. Returns the earliest completion among
    /// the remaining operations, which limits what can come next, or -1 when the window is too narrow.
    private long absorb(long[] current, int windowWords) {
        while (true) {
            advance(current, windowWords);
            int base = base(current);
            long minReturnNs = Long.MAX_VALUE;
            int index = base;
            for (;
                    index < required.size() && required.get(index).invokeNs() <= minReturnNs;
                    index++) {
                if (index - base >= windowWords * 64) {
                    return -1;
                }
                if (!placed(current, index - base)) {
                    minReturnNs = Math.min(minReturnNs, required.get(index).completeNs());
                }
            }
            boolean changed = false;
            for (int candidate = base; candidate < index; candidate++) {
                Operation operation = required.get(candidate);
                if (!operation.write()
                        && !placed(current, candidate - base)
                        && operation.invokeNs() <= minReturnNs
                        && step(state(current), operation) == state(current)) {
                    place(current, candidate - base);
                    changed = true;
                }
            }
            if (!changed) {
                return minReturnNs;
            }
        }
    }

    private int expand(long[] current, int windowWords, long minReturnNs, long[] stack, int depth) {
        int words = current.length;
        int base = base(current);
        int pushed = 0;
        for (int index = 0; index < unknown.size(); index++) {
            boolean unused = (current[1] & (1L << index)) == 0;
            if (unused && unknown.get(index).invokeNs() <= minReturnNs) {
                int target = (depth + pushed) * words;
                System.arraycopy(current, 0, stack, target, words);
                stack[target] = pack(base, step(state(current), unknown.get(index)));
                stack[target + 1] |= 1L << index;
                pushed++;
            }
        }
        for (int index = base;
                index < required.size() && required.get(index).invokeNs() <= minReturnNs;
                index++) {
            if (index - base >= windowWords * 64) {
                return -1;
            }
            int next =
                    placed(current, index - base)
                            ? ILLEGAL
                            : step(state(current), required.get(index));
            if (next != ILLEGAL) {
                int target = (depth + pushed) * words;
                System.arraycopy(current, 0, stack, target, words);
                stack[target] = pack(base, next);
                stack[target + 2 + (index - base) / 64] |= 1L << (index - base);
                pushed++;
            }
        }
        return pushed;
    }

    private void noteDepth(long[] current, long minReturnNs) {
        int placed = base(current);
        for (int word = 2; word < current.length; word++) {
            placed += Long.bitCount(current[word]);
        }
        if (placed <= deepest) {
            return;
        }
        deepest = placed;
        stuckState = state(current);
        List<Operation> blocked = new ArrayList<>();
        int base = base(current);
        for (int index = base;
                index < required.size() && required.get(index).invokeNs() <= minReturnNs;
                index++) {
            if (!placed(current, index - base)) {
                blocked.add(required.get(index));
            }
        }
        stuckAt = blocked;
    }

    /// {@return the operations of which none can be next in the longest order that was found}
    private List<Violation> witness() {
        return stuckAt.stream()
                .map(operation -> {
                    String expected =
                            model.apply().apply(states.get(stuckState), operation).result();
                    return Violation.of(
                            operation, "expected " + Objects.requireNonNullElse(expected, "nil"));
                })
                .toList();
    }

    private static void advance(long[] current, int windowWords) {
        while ((current[2] & 1) != 0) {
            for (int word = 2; word < 2 + windowWords; word++) {
                long carry = word + 1 < current.length ? current[word + 1] << 63 : 0;
                current[word] = (current[word] >>> 1) | carry;
            }
            current[0] = pack(base(current) + 1, state(current));
        }
    }

    private static long pack(int base, int state) {
        return ((long) (base + 1) << 32) | (state & 0xffffffffL);
    }

    private static int base(long[] current) {
        return (int) (current[0] >>> 32) - 1;
    }

    private static int state(long[] current) {
        return (int) current[0];
    }

    private static boolean placed(long[] current, int offset) {
        return (current[2 + offset / 64] & (1L << offset)) != 0;
    }

    private static void place(long[] current, int offset) {
        current[2 + offset / 64] |= 1L << offset;
    }
}
