// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.node.command.args.CommandException.check;
import static dev.dunlin.store.value.json.JsonDocument.NONE;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.json.Arithmetic.Operator;
import dev.dunlin.node.jsonpath.JsonPath;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonEditor;
import dev.dunlin.store.value.json.JsonGrowth;
import dev.dunlin.store.value.json.JsonKind;
import dev.dunlin.store.value.json.JsonPrinter;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// The commands that change numbers, booleans and strings. As in Redis, they read their operand only if there is a
/// match to which it applies.
final class JsonScalarCommands {
    private static final RespError NO_NUMBER =
            RespError.of("ERR Path does not exist or does not contains a number");
    private static final RespError NO_BOOLEAN =
            RespError.of("ERR Path does not exist or not a bool");
    private static final RespError NO_STRING =
            RespError.of("ERR Path does not exist or not a string");

    private JsonScalarCommands() {}

    static void numincrby(JsonCall call, Args args, ReplyWriter reply) {
        calculate(call, args, Operator.ADD, reply);
    }

    static void nummultby(JsonCall call, Args args, ReplyWriter reply) {
        calculate(call, args, Operator.MULTIPLY, reply);
    }

    static void numpowby(JsonCall call, Args args, ReplyWriter reply) {
        calculate(call, args, Operator.POWER, reply);
    }

    private static void calculate(JsonCall call, Args args, Operator operator, ReplyWriter reply) {
        JsonPath path = call.path(args, 2);
        Arithmetic arithmetic = null;
        if (call.selectToChange(args, path, JsonKind::isNumber) > 0) {
            arithmetic =
                    new Arithmetic(
                            operator, call.parse(args, 3), call.ctx().client().fromPrimary());
            requireResults(call, arithmetic);
            call.requireBlockRoom(JsonGrowth.ofScalars(call.matches().count()));
            JsonReplies.requireRoom(call, path, reply);
            call.changes().prepare(args, 3, 4);
        }
        int count = call.matches().count();
        if (reply.resp3()) {
            reply.array(count);
            for (int i = 0; i < count; i++) {
                if (change(call, i, arithmetic)) {
                    JsonReplies.expanded(call.document(), call.matches().node(i), reply);
                } else {
                    reply.nil();
                }
            }
        } else {
            changeAndPrint(call, path, arithmetic);
            call.replyText(reply);
        }
        if (arithmetic != null) {
            call.changed(args);
        }
    }

    /// Refuses the command before its first change if any result is out of range.
    private static void requireResults(JsonCall call, Arithmetic arithmetic) {
        if (call.matches().count() == 1) {
            return;
        }
        HeapRoom.require(2L * Integer.BYTES * call.matches().count());
        int previous = NONE;
        for (int node : call.matches().sortedNodes()) {
            if (node != previous) {
                arithmetic.load(call.document(), node);
            }
            arithmetic.apply();
            previous = node;
        }
    }

    private static void changeAndPrint(
            JsonCall call, JsonPath path, @Nullable Arithmetic arithmetic) {
        JsonPrinter text = call.beginText(null);
        int count = call.matches().count();
        if (path.isLegacy()) {
            int last = NONE;
            for (int i = 0; i < count; i++) {
                last = change(call, i, arithmetic) ? call.matches().node(i) : last;
            }
            check(last != NONE, NO_NUMBER);
            text.value(call.document(), last);
            return;
        }
        text.open('[');
        for (int i = 0; i < count; i++) {
            text.child(i);
            if (change(call, i, arithmetic)) {
                text.value(call.document(), call.matches().node(i));
            } else {
                text.nullValue();
            }
        }
        text.close(']', count);
    }

    /// {@return whether the match is a number, and has been changed}
    private static boolean change(JsonCall call, int match, @Nullable Arithmetic arithmetic) {
        int node = call.matches().node(match);
        if (arithmetic == null || node == NONE) {
            return false;
        }
        arithmetic.load(call.document(), node);
        arithmetic.apply();
        arithmetic.store(call.value().edit(), node);
        call.changes().applied(match);
        return true;
    }

    static void toggle(JsonCall call, Args args, ReplyWriter reply) {
        JsonPath path = call.path(args, 2);
        if (call.selectToChange(args, path, kind -> kind == JsonKind.BOOLEAN) == 0) {
            JsonReplies.unchanged(call, path, NO_BOOLEAN, reply);
            return;
        }
        JsonReplies.requireRoom(call, path, reply);
        call.changes().prepare(args, 3, 3);
        IntUnaryOperator change = node -> negate(call, node) ? 1 : 0;
        if (path.isLegacy()) {
            reply.bulk(String.valueOf(call.changes().changeEach(change) == 1));
        } else {
            JsonReplies.changeEach(call, path, reply, change);
        }
        call.changed(args);
    }

    private static boolean negate(JsonCall call, int node) {
        boolean result = !call.document().booleanValue(node);
        call.value().edit().setBoolean(node, result);
        return result;
    }

    /// `JSON.STRAPPEND key [path] value`
    static void strappend(JsonCall call, Args args, ReplyWriter reply) {
        int argument = args.count() == 3 ? 2 : 3;
        JsonPath path = argument == 2 ? JsonPath.ROOT : call.path(args, 2);
        long strings = call.selectToChange(args, path, kind -> kind == JsonKind.STRING);
        if (strings == 0) {
            JsonReplies.unchanged(call, path, NO_STRING, reply);
            return;
        }
        JsonDocument suffix = call.parse(args, argument);
        int root = suffix.root();
        if (suffix.kind(root) != JsonKind.STRING) {
            throw JsonErrors.wrongKind(JsonKind.STRING);
        }
        call.requireRoom(strings * suffix.stringBytes(root));
        if (strings > 1) {
            call.requireBlockRoom(
                    JsonGrowth.ofAppends(
                            call.document(),
                            call.matches().sortedNodes(),
                            suffix.stringBytes(root)));
        }
        JsonReplies.requireRoom(call, path, reply);
        JsonEditor editor = call.changes().edit(args, argument, argument + 1);
        JsonReplies.changeEach(
                call,
                path,
                reply,
                node -> {
                    editor.append(node, suffix, root);
                    return call.document().stringBytes(node);
                });
        call.changed(args);
    }
}
