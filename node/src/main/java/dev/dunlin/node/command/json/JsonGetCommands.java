// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.node.command.args.CommandException.check;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.json.JsonReplies.Format;
import dev.dunlin.node.jsonpath.JsonPath;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.value.json.JsonMatches;
import dev.dunlin.store.value.json.JsonPrinter;
import dev.dunlin.store.value.json.JsonPrinter.Style;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// JSON.GET and JSON.MGET.
final class JsonGetCommands {
    private static final byte[] NOTHING = {};

    private JsonGetCommands() {}

    /// `JSON.GET key [INDENT s] [NEWLINE s] [SPACE s] [NOESCAPE] [FORMAT f] [path...]`, in any order.
    static void get(JsonCall call, Args args, ReplyWriter reply) {
        if (args.count() > 3
                || (args.count() == 3 && (takesValue(args, 2) || args.is(2, "noescape")))) {
            getWithOptions(call, args, reply);
        } else if (call.read(args, 1)) {
            replyOne(call, call.path(args, 2), null, reply);
        } else {
            reply.nil();
        }
    }

    static void mget(JsonCall call, Args args, ReplyWriter reply) {
        JsonPath path = call.path(args, args.count() - 1);
        reply.array(args.count() - 2L);
        for (int key = 1; key < args.count() - 1; key++) {
            int ref = call.ctx().read(args, key);
            if (call.isDocument(ref)
                    && call.open(args, key, ref)
                    && print(call, path, path.isLegacy(), call.beginText(null))) {
                call.replyText(reply);
            } else {
                reply.nil();
            }
        }
    }

    private static boolean takesValue(Args args, int i) {
        return args.is(i, "indent")
                || args.is(i, "newline")
                || args.is(i, "space")
                || args.is(i, "format");
    }

    private static void getWithOptions(JsonCall call, Args args, ReplyWriter reply) {
        var style = new Style(NOTHING, NOTHING, NOTHING);
        Format format = Format.STRING;
        List<Integer> paths = new ArrayList<>();
        for (int i = 2; i < args.count(); i++) {
            check(reply.resp3() || !args.is(i, "format"), JsonErrors.FORMAT_IN_RESP2);
            JsonErrors.requireCount(i + 1 < args.count() || !takesValue(args, i), args);
            if (args.is(i, "indent")) {
                style = new Style(args.copy(++i), style.newline(), style.space());
            } else if (args.is(i, "newline")) {
                style = new Style(style.indent(), args.copy(++i), style.space());
            } else if (args.is(i, "space")) {
                style = new Style(style.indent(), style.newline(), args.copy(++i));
            } else if (args.is(i, "format")) {
                format = Format.of(args, ++i);
                check(format != Format.STRINGS, JsonErrors.WRONG_FORMAT);
            } else if (!args.is(i, "noescape")) {
                paths.add(i);
            }
        }
        if (paths.isEmpty()) {
            paths.add(args.count());
        }
        boolean compact =
                style.indent().length == 0
                        && style.newline().length == 0
                        && style.space().length == 0;
        replyAll(call, args, paths, format, compact ? null : style, reply);
    }

    /// @param paths their positions among the arguments
    private static void replyAll(
            JsonCall call,
            Args args,
            List<Integer> paths,
            Format format,
            @Nullable Style style,
            ReplyWriter reply) {
        if (!call.read(args, 1)) {
            reply.nil();
        } else if (format != Format.STRING) {
            reply.array(paths.size());
            for (int path : paths) {
                JsonMatches matches = call.select(call.path(args, path));
                call.spendOnWholeMatches();
                reply.array(matches.count());
                for (int i = 0; i < matches.count(); i++) {
                    JsonReplies.formatted(call, matches.node(i), format, style, reply);
                }
            }
        } else if (paths.size() == 1) {
            replyOne(call, call.path(args, paths.getFirst()), style, reply);
        } else {
            printByPath(call, args, paths, call.beginText(style));
            call.replyText(reply);
        }
    }

    private static void replyOne(
            JsonCall call, JsonPath path, @Nullable Style style, ReplyWriter reply) {
        check(print(call, path, path.isLegacy(), call.beginText(style)), JsonErrors.NO_PATH);
        call.replyText(reply);
    }

    /// Prints an object with a member for each distinct path. One JSONPath among them gives all an array of matches.
    private static void printByPath(
            JsonCall call, Args args, List<Integer> paths, JsonPrinter text) {
        boolean legacy = paths.stream().allMatch(path -> call.path(args, path).isLegacy());
        Set<String> printed = new HashSet<>();
        text.open('{');
        for (int path : paths) {
            if (printed.add(args.text(path))) {
                text.child(printed.size() - 1);
                text.name(args.address(path), args.bytes(path));
                check(print(call, call.path(args, path), legacy, text), JsonErrors.NO_PATH);
            }
        }
        text.close('}', printed.size());
    }

    /// Prints an array of all matches, or only the first match.
    ///
    /// @return false if nothing was printed
    private static boolean print(
            JsonCall call, JsonPath path, boolean onlyFirst, JsonPrinter text) {
        JsonMatches matches = call.select(path);
        if (onlyFirst) {
            if (matches.count() > 0) {
                text.value(call.document(), matches.node(0));
            }
            return matches.count() > 0;
        }
        text.open('[');
        for (int i = 0; i < matches.count(); i++) {
            text.child(i);
            long bytesBefore = text.bytes();
            text.value(call.document(), matches.node(i));
            // A path can repeat a large match thousands of times. One can always be read.
            call.spend(i == 0 ? 0 : (text.bytes() - bytesBefore) / Integer.BYTES);
        }
        text.close(']', matches.count());
        return true;
    }
}
