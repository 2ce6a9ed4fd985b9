// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import static dev.dunlin.node.command.args.CommandException.check;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.config.FilterDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.resp.RespError;
import java.util.List;

/// The options of BF.RESERVE and BF.INSERT: what a filter is like if it has to be created.
///
/// @param errorRate above 0, below 1
/// @param expansion how many times as large each further filter is, at least 1
/// @param scaling whether there are further filters when the first is full
/// @param create whether to create a filter that does not exist
/// @param firstItem position of the first item among the arguments
record BloomFilterOptions(
        long capacity,
        double errorRate,
        long expansion,
        boolean scaling,
        boolean create,
        int firstItem) {
    /// What a filter that does not grow stores as its expansion.
    private static final int UNUSED_EXPANSION = 2;

    private static final RespError RATE_NOT_A_NUMBER = RespError.of("ERR bad error rate");
    private static final RespError RATE_RANGE = RespError.of("ERR (0 < error rate range < 1) ");
    private static final RespError CAPACITY_NOT_A_NUMBER = RespError.of("ERR bad capacity");
    private static final RespError CAPACITY_RANGE =
            RespError.of("ERR (capacity should be larger than 0)");
    private static final RespError NO_EXPANSION = RespError.of("ERR no expansion");
    private static final RespError NOT_SCALING = RespError.of("Nonscaling filters cannot expand");
    private static final RespError EXPANSION_NOT_A_NUMBER = RespError.of("ERR bad expansion");
    private static final RespError EXPANSION_RANGE =
            RespError.of("ERR expansion should be greater or equal to 1");

    private static final RespError BAD_RATE = RespError.of("Bad error rate");
    private static final RespError BAD_EXPANSION = RespError.of("Bad expansion");
    private static final RespError BAD_CAPACITY = RespError.of("Bad capacity");
    private static final RespError BAD_ARGUMENT = RespError.of("Bad argument received");
    private static final RespError UNKNOWN_ARGUMENT = RespError.of("Unknown argument received");

    /// {@return the options of a command that has none}
    static BloomFilterOptions defaults(Settings settings) {
        int expansion = settings.get(FilterDirectives.BLOOM_EXPANSION);
        return new BloomFilterOptions(
                settings.get(FilterDirectives.BLOOM_CAPACITY),
                settings.get(FilterDirectives.BLOOM_ERROR_RATE),
                expansion == 0 ? UNUSED_EXPANSION : expansion,
                expansion != 0,
                true,
                2);
    }

    /// {@return the words behind the key of a BF.RESERVE that creates the same filter under any directives}
    List<String> reserveArguments() {
        String rate = Double.toString(errorRate);
        return scaling
                ? List.of(rate, Long.toString(capacity), "EXPANSION", Long.toString(expansion))
                : List.of(rate, Long.toString(capacity), "NONSCALING");
    }

    /// {@return whether [#reserveArguments] can say all of it} Only BF.INSERT takes an expansion for a filter that does not grow.
    boolean isReservable() {
        return scaling || expansion == UNUSED_EXPANSION;
    }

    /// BF.RESERVE key error_rate capacity \[EXPANSION expansion\] \[NONSCALING\]
    static BloomFilterOptions ofReserve(Args args, BloomFilterOptions defaults) {
        Sketches.requireCount(args, 4, 7);
        double errorRate = Sketches.number(args, 2, _ -> true, RATE_NOT_A_NUMBER);
        check(errorRate > 0 && errorRate < 1, RATE_RANGE);
        long capacity = args.longAt(3, CAPACITY_NOT_A_NUMBER);
        check(capacity > 0, CAPACITY_RANGE);
        boolean scaling = Sketches.option(args, 4, "nonscaling") == Sketches.ABSENT;
        long expansion = scaling ? defaults.expansion : UNUSED_EXPANSION;
        int at = Sketches.option(args, 4, "expansion");
        if (at == Sketches.ABSENT) {
            scaling &= defaults.scaling;
        } else {
            check(at + 1 < args.count(), NO_EXPANSION);
            check(scaling, NOT_SCALING);
            expansion = args.longAt(at + 1, EXPANSION_NOT_A_NUMBER);
            check(expansion >= 1, EXPANSION_RANGE);
        }
        return new BloomFilterOptions(capacity, errorRate, expansion, scaling, true, 0);
    }

    /// BF.INSERT key \[CAPACITY capacity\] \[ERROR error_rate\] \[EXPANSION expansion\] \[NOCREATE\] \[NONSCALING\] ITEMS item...
    ///
    /// As in RedisBloom, only as many letters of a word count as are needed to tell it from the others.
    static BloomFilterOptions ofInsert(Args args, BloomFilterOptions defaults) {
        Sketches.requireCount(args, 4, Integer.MAX_VALUE);
        long capacity = defaults.capacity;
        double errorRate = defaults.errorRate;
        long expansion = UNUSED_EXPANSION;
        boolean hasExpansion = false;
        boolean scaling = true;
        boolean create = true;
        int at = 2;
        while (at < args.count() && Sketches.letter(args, at, 0) != 'i') {
            char first = Sketches.letter(args, at, 0);
            if (first == 'n') {
                if (Sketches.letter(args, at, 2) == 'c') {
                    create = false;
                } else {
                    scaling = false;
                }
                at++;
                continue;
            }
            check(first == 'e' || first == 'c', UNKNOWN_ARGUMENT);
            if (at + 1 == args.count()) {
                throw Sketches.wrongCount(args);
            }
            if (first == 'c') {
                capacity = args.longAt(at + 1, BAD_CAPACITY);
            } else if (Sketches.letter(args, at, 1) == 'r') {
                errorRate = Sketches.number(args, at + 1, _ -> true, BAD_RATE);
            } else {
                expansion = args.longAt(at + 1, BAD_EXPANSION);
                hasExpansion = true;
            }
            at += 2;
        }
        if (at + 1 >= args.count()) {
            throw Sketches.wrongCount(args);
        }
        if (scaling && !hasExpansion) {
            expansion = defaults.expansion;
            scaling = defaults.scaling;
        }
        check(errorRate > 0 && errorRate < 1 && capacity > 0 && expansion > 0, BAD_ARGUMENT);
        return new BloomFilterOptions(capacity, errorRate, expansion, scaling, create, at + 1);
    }
}
