// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import dev.dunlin.formats.sketch.CuckooFilterLayout;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.config.FilterDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.resp.RespError;
import java.util.List;
import java.util.Locale;

/// The options of CF.RESERVE and CF.INSERT: what a filter is like if it has to be created.
///
/// @param bucketSize how many fingerprints fit into a bucket
/// @param iterations how many fingerprints may be moved for a new one
/// @param expansion how many times as large each further filter is; 0 if there is none
/// @param create whether to create a filter that does not exist
/// @param firstItem position of the first item among the arguments
record CuckooFilterOptions(
        long capacity,
        int bucketSize,
        int iterations,
        int expansion,
        boolean create,
        int firstItem) {

    private static final RespError BAD_CAPACITY = RespError.of("Bad capacity");
    private static final RespError CAPACITY_RANGE =
            RespError.of("Capacity must be at least (BucketSize * 2)");
    private static final RespError UNKNOWN_ARGUMENT = RespError.of("Unknown argument received");

    /// {@return the options of a command that has none}
    static CuckooFilterOptions defaults(Settings settings) {
        int bucketSize = settings.get(FilterDirectives.CUCKOO_BUCKET_SIZE);
        return new CuckooFilterOptions(
                Math.max(settings.get(FilterDirectives.CUCKOO_CAPACITY), 2 * bucketSize),
                bucketSize,
                settings.get(FilterDirectives.CUCKOO_ITERATIONS),
                settings.get(FilterDirectives.CUCKOO_EXPANSION),
                true,
                2);
    }

    /// {@return the words behind the key of a CF.RESERVE that creates the same filter under any directives}
    List<String> reserveArguments() {
        return List.of(
                Long.toString(capacity),
                "BUCKETSIZE",
                Integer.toString(bucketSize),
                "MAXITERATIONS",
                Integer.toString(iterations),
                "EXPANSION",
                Integer.toString(expansion));
    }

    /// CF.RESERVE key capacity \[BUCKETSIZE size\] \[MAXITERATIONS iterations\] \[EXPANSION expansion\]
    static CuckooFilterOptions ofReserve(Args args, CuckooFilterOptions defaults) {
        if (args.count() < 3 || args.count() % 2 == 0) {
            throw Sketches.wrongCount(args);
        }
        long capacity = args.longAt(2, BAD_CAPACITY);
        int iterations =
                option(args, "MAXITERATIONS", defaults.iterations, 1, CuckooFilterLayout.U16_MAX);
        int bucketSize =
                option(
                        args,
                        "BUCKETSIZE",
                        defaults.bucketSize,
                        1,
                        CuckooFilterLayout.BUCKET_SIZE_MAX);
        int expansion =
                option(args, "EXPANSION", defaults.expansion, 0, CuckooFilterLayout.EXPANSION_MAX);
        if (capacity < bucketSize * 2L) {
            throw new CommandException(CAPACITY_RANGE);
        }
        return new CuckooFilterOptions(capacity, bucketSize, iterations, expansion, true, 0);
    }

    private static int option(Args args, String name, int otherwise, int min, int max) {
        int at = Sketches.option(args, 3, name.toLowerCase(Locale.ROOT));
        if (at == Sketches.ABSENT) {
            return otherwise;
        }
        if (at + 1 == args.count()) {
            throw Sketches.wrongCount(args);
        }
        long value = args.longAt(at + 1, RespError.of("Couldn't parse " + name));
        if (value < min || value > max) {
            throw new CommandException(
                    RespError.of(
                            "%s: value must be an integer between %d and %d, inclusive."
                                    .formatted(name, min, max)));
        }
        return (int) value;
    }

    /// CF.INSERT key \[CAPACITY capacity\] \[NOCREATE\] ITEMS item...
    ///
    /// As in RedisBloom, only the first letter of a word counts.
    ///
    /// @param logged whether it comes from a log, whose writer may have had other directives
    static CuckooFilterOptions ofInsert(Args args, CuckooFilterOptions defaults, boolean logged) {
        Sketches.requireCount(args, 4, Integer.MAX_VALUE);
        long capacity = defaults.capacity;
        boolean create = true;
        int at = 2;
        while (at < args.count() && Sketches.letter(args, at, 0) != 'i') {
            switch (Sketches.letter(args, at, 0)) {
                case 'c' -> {
                    if (at + 1 == args.count()) {
                        throw Sketches.wrongCount(args);
                    }
                    capacity = args.longAt(at + 1, BAD_CAPACITY);
                    if (capacity < defaults.bucketSize * 2L && !logged) {
                        throw new CommandException(CAPACITY_RANGE);
                    }
                    at += 2;
                }
                case 'n' -> {
                    create = false;
                    at++;
                }
                default -> throw new CommandException(UNKNOWN_ARGUMENT);
            }
        }
        if (at + 1 >= args.count()) {
            throw Sketches.wrongCount(args);
        }
        return new CuckooFilterOptions(
                Math.max(capacity, defaults.bucketSize * 2L),
                defaults.bucketSize,
                defaults.iterations,
                defaults.expansion,
                create,
                at + 1);
    }
}
