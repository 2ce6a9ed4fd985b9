// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.node.command.args.CommandException.check;
import static dev.dunlin.store.value.json.JsonDocument.NONE;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.number.Decimal;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.json.JsonReplies.Format;
import dev.dunlin.node.jsonpath.JsonPath;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonEditor;
import dev.dunlin.store.value.json.JsonKind;
import dev.dunlin.store.value.json.JsonMatches;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The commands that change arrays. A negative index counts from the end.
final class JsonArrayCommands {
    private static final RespError OUT_OF_BOUNDS = RespError.of("ERR index out of bounds");
    private static final RespError LEGACY_FORMAT =
            RespError.of("Legacy paths are supported only with FORMAT STRINGS");

    /// Moving so many elements is one step of work.
    private static final int STEP_ELEMENTS = 16;

    private JsonArrayCommands() {}

    static void arrappend(JsonCall call, Args args, ReplyWriter reply) {
        insert(call, args, call.parseAll(args, 3), size -> size, false, reply);
    }

    static void arrinsert(JsonCall call, Args args, ReplyWriter reply) {
        long index = args.longAt(3, JsonErrors.NO_INTEGER);
        IntUnaryOperator position =
                size -> index > size || index < -size ? -1 : (int) fromStart(index, size);
        insert(call, args, call.parseAll(args, 4), position, true, reply);
    }

    /// @param position takes the size of an array, and returns where the elements go, or -1
    /// @param moves false if that is always the end
    private static void insert(
            JsonCall call,
            Args args,
            JsonDocument elements,
            IntUnaryOperator position,
            boolean moves,
            ReplyWriter reply) {
        JsonPath path = call.path(args, 2);
        long arrays = select(call, args, path, reply);
        if (arrays == 0) {
            return;
        }
        JsonDocument document = call.document();
        for (int i = 0; i < call.matches().count(); i++) {
            int node = call.matches().node(i);
            check(node == NONE || position.applyAsInt(document.size(node)) >= 0, OUT_OF_BOUNDS);
        }
        call.requireDepth(call.matches().depthMax() + 1);
        call.requireRoom(arrays * elements.treeBytes(elements.root()));
        spendOnMoves(call, elements.size(elements.root()), position);
        if (moves) {
            call.changes().toMoveElements(path);
        } else {
            call.changes().followRoutes();
        }
        JsonEditor editor = call.changes().edit(args, 3, args.count());
        JsonReplies.changeEach(
                call,
                path,
                reply,
                node -> {
                    int at = isArray(call, node) ? position.applyAsInt(document.size(node)) : -1;
                    if (at < 0) {
                        return JsonReplies.NIL;
                    }
                    editor.insert(node, at, elements, elements.root());
                    return document.size(node);
                });
        call.changed(args);
    }

    /// `JSON.ARRPOP key [FORMAT f] [path [index]]`. As in Redis, an index that is no integer means the last element.
    static void arrpop(JsonCall call, Args args, ReplyWriter reply) {
        boolean formats = args.count() > 3 && args.is(2, "format");
        Format format = formats ? Format.of(args, 3) : Format.STRINGS;
        check(format != Format.STRING, JsonErrors.WRONG_FORMAT);
        // A primary replicates the option, and its link speaks RESP2.
        check(
                !formats || reply.resp3() || call.ctx().client().fromPrimary(),
                JsonErrors.FORMAT_IN_RESP2);
        int next = formats ? 4 : 2;
        JsonPath path = call.path(args, next++);
        check(format == Format.STRINGS || !path.isLegacy(), LEGACY_FORMAT);
        boolean hasIndex =
                next < args.count() && Decimal.isLong(args.address(next), args.bytes(next));
        long index = hasIndex ? args.longAt(next) : -1;
        if (select(call, args, path, reply) == 0) {
            return;
        }
        byte[][] plain = formats && call.ctx().effects().listening() ? withoutFormat(args) : null;
        spendOnMoves(call, 0, size -> nearest(index, size));
        reply.requireRoom(poppedBytes(call, index));
        call.changes().toMoveElements(path);
        JsonEditor editor = call.changes().edit(args, next, hasIndex ? next + 1 : next);
        if (pop(call, editor, path, index, format, reply)) {
            call.changed(args);
            if (plain != null && !call.changes().replacesCommand()) {
                call.ctx().effects().instead(plain);
            }
        }
    }

    /// {@return about how long the elements are that JSON.ARRPOP removes; 0 in a short document}
    private static long poppedBytes(JsonCall call, long index) {
        JsonDocument document = call.document();
        if (document.usedBytes() <= ReplyWriter.SHORT_BYTES_MAX) {
            return 0;
        }
        long bytes = 0;
        // A path can match an array many times, but no element is removed twice.
        for (int i = 0; i < call.matches().count() && bytes < document.usedBytes(); i++) {
            int node = call.matches().node(i);
            if (node != NONE && document.size(node) > 0) {
                int element = document.child(node, nearest(index, document.size(node)));
                bytes += document.treeBytes(element) + ReplyWriter.ELEMENT_BYTES;
            }
        }
        return bytes;
    }

    private static byte[][] withoutFormat(Args args) {
        return Stream.concat(
                        Stream.of("JSON.ARRPOP".getBytes(US_ASCII), args.copy(1)),
                        IntStream.range(4, args.count()).mapToObj(args::copy))
                .toArray(byte[][]::new);
    }

    /// {@return whether it counts as a change} As in Redis, it always does with a legacy path.
    private static boolean pop(
            JsonCall call,
            JsonEditor editor,
            JsonPath path,
            long index,
            Format format,
            ReplyWriter reply) {
        JsonDocument document = call.document();
        int replied =
                call.changes()
                        .changeEach(node ->
                                isArray(call, node) && document.size(node) > 0
                                        ? editor.pop(node, nearest(index, document.size(node)))
                                        : JsonReplies.NIL);
        if (path.isLegacy()) {
            replyPopped(call, replied, format, reply);
            return true;
        }
        JsonMatches matches = call.matches();
        boolean changed = false;
        reply.array(matches.count());
        for (int i = 0; i < matches.count(); i++) {
            replyPopped(call, matches.result(i), format, reply);
            changed |= matches.result(i) != JsonReplies.NIL;
        }
        return changed;
    }

    private static void replyPopped(JsonCall call, int node, Format format, ReplyWriter reply) {
        if (node == JsonReplies.NIL) {
            reply.nil();
        } else {
            JsonReplies.formatted(call, node, format, null, reply);
        }
    }

    /// `JSON.ARRTRIM key path start stop`, both inclusive.
    static void arrtrim(JsonCall call, Args args, ReplyWriter reply) {
        JsonPath path = call.path(args, 2);
        long start = args.longAt(3, JsonErrors.NO_INTEGER);
        long stop = args.longAt(4, JsonErrors.NO_INTEGER);
        if (select(call, args, path, reply) == 0) {
            return;
        }
        spendOnMoves(call, 0, _ -> 0);
        call.changes().toMoveElements(path);
        JsonEditor editor = call.changes().edit(args, 3, 5);
        JsonReplies.changeEach(
                call,
                path,
                reply,
                node -> {
                    if (!isArray(call, node)) {
                        return JsonReplies.NIL;
                    }
                    int size = call.document().size(node);
                    int end = Math.min(size, nearest(stop, size) + 1);
                    editor.removeRange(node, end, size);
                    editor.removeRange(node, 0, Math.clamp(fromStart(start, size), 0, end));
                    return call.document().size(node);
                });
        call.changed(args);
    }

    /// {@return how many matches are arrays} If none is, the reply has been written.
    private static int select(JsonCall call, Args args, JsonPath path, ReplyWriter reply) {
        int arrays = call.selectToChange(args, path, kind -> kind == JsonKind.ARRAY);
        if (arrays == 0) {
            JsonReplies.unchanged(call, path, JsonErrors.NO_ARRAY, reply);
        } else {
            JsonReplies.requireRoom(call, path, reply);
        }
        return arrays;
    }

    /// Counts the work of moving the elements after a position, which a path can repeat by matching an array often.
    private static void spendOnMoves(JsonCall call, int added, IntUnaryOperator position) {
        if (call.matches().count() == 1) {
            return;
        }
        HeapRoom.require(2L * Integer.BYTES * call.matches().count());
        int previous = NONE;
        int size = 0;
        for (int node : call.matches().sortedNodes()) {
            size = node == previous ? size + added : call.document().size(node);
            call.spend((size - position.applyAsInt(size)) / STEP_ELEMENTS);
            previous = node;
        }
    }

    /// In a log of Dunlin 1.1.0, the route of an inner array may lead to anything after a change to the outer one.
    private static boolean isArray(JsonCall call, int node) {
        return call.document().kind(node) == JsonKind.ARRAY;
    }

    private static long fromStart(long index, int size) {
        return index < 0 ? size + index : index;
    }

    /// {@return the position of the element that is nearest to an index; 0 in an empty array}
    private static int nearest(long index, int size) {
        return Math.clamp(fromStart(index, size), 0, Math.max(0, size - 1));
    }
}
