// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.node.command.args.CommandException.check;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.support.ExpiryTime;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;

/// The options of JSON.SET: `[NX|XX] [EX s|PX ms|EXAT s|PXAT ms|KEEPTTL] [FPHA type] [FORMAT JSON|STRING]`.
///
/// @param expireAtMs Unix time, or [Database#NO_EXPIRY] to keep the key's TTL
/// @param rewritten whether there is an option that must stay out of the log
record JsonSetOptions(boolean mayReplace, boolean mayAdd, long expireAtMs, boolean rewritten) {
    static final int FIRST = 4;

    private static final JsonSetOptions DEFAULTS =
            new JsonSetOptions(true, true, Database.NO_EXPIRY, false);

    static JsonSetOptions parse(Args args, long unixMs) {
        if (args.count() == FIRST) {
            return DEFAULTS;
        }
        int condition = 0;
        int unit = 0;
        boolean keepsTtl = false;
        boolean rounds = false;
        for (int i = FIRST; i < args.count(); i++) {
            boolean hasNext = i + 1 < args.count();
            if (condition == 0 && (args.is(i, "nx") || args.is(i, "xx"))) {
                condition = i;
            } else if (unit == 0 && args.is(i, "keepttl")) {
                keepsTtl = true;
            } else if (hasNext && !keepsTtl && isUnit(args, i, unit)) {
                unit = i++;
            } else if (hasNext && args.is(i, "fpha") && isFloatType(args, i + 1)) {
                // Numbers keep their values here, so a Redis replica must not round them either.
                rounds = true;
                i++;
            } else {
                check(isFormat(args, i++), RespError.SYNTAX);
            }
        }
        return new JsonSetOptions(
                !args.is(condition, "nx"),
                !args.is(condition, "xx"),
                unit == 0
                        ? Database.NO_EXPIRY
                        : ExpiryTime.parse(args, unit, unit + 1, unixMs, "json.set"),
                unit != 0 || keepsTtl || rounds);
    }

    /// {@return whether two arguments say that the value is JSON text, which it always is}
    static boolean isFormat(Args args, int i) {
        return i + 1 < args.count()
                && args.is(i, "format")
                && (args.is(i + 1, "json") || args.is(i + 1, "string"));
    }

    private static boolean isUnit(Args args, int i, int earlier) {
        return ExpiryTime.isUnit(args, i)
                && (earlier == 0 || ExpiryTime.sameUnit(args, earlier, i));
    }

    private static boolean isFloatType(Args args, int i) {
        return args.is(i, "fp16") || args.is(i, "bf16") || args.is(i, "fp32") || args.is(i, "fp64");
    }
}
