// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.node.command.args.CommandException.check;

import dev.dunlin.formats.replication.RedisJsonMark;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.jsonpath.Ambiguity;
import dev.dunlin.node.jsonpath.Dialect;
import dev.dunlin.node.jsonpath.JsonPath;
import dev.dunlin.node.jsonpath.JsonPaths;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonKind;
import dev.dunlin.store.value.json.JsonLimits;
import dev.dunlin.store.value.json.JsonMatches;
import dev.dunlin.store.value.json.JsonParser;
import dev.dunlin.store.value.json.JsonPrinter;
import dev.dunlin.store.value.json.JsonValue;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a running JSON command works with: the open document, the matches of a path, a draft, and the limits.
///
/// A write checks everything before its first change. A command from a primary or a file has no limit on its work, and
/// the wider limits of a copy.
///
/// Thread: owned by the node's loop.
final class JsonCall {
    /// For the work on matches, beside that of the path. A step reads a node, or moves 64 bytes.
    private static final long STEPS_MAX = 100_000_000;

    /// For writing one node into a reply.
    private static final int REPLY_STEPS = 4;

    private static final RespError TOO_MUCH_WORK =
            RespError.of(
                    "ERR the command needs more than "
                            + STEPS_MAX
                            + " steps; use a path with fewer matches");

    private final CommandContext ctx;
    private final JsonValue value;
    private final JsonParser parser;
    private final JsonPrinter printer;
    private final JsonPaths paths = new JsonPaths();
    private final JsonMatches matches = new JsonMatches();
    private final long replyBytesMax;

    private final MatchChanges changes = new MatchChanges(this, matches, paths.ambiguity());
    private final LogRoom logRoom;

    private boolean limited;
    private long steps;
    private boolean repliesWithMatch;

    JsonCall(CommandContext ctx) {
        this.ctx = ctx;
        this.replyBytesMax = ctx.services().bufferShares().clientBytes();
        this.logRoom = new LogRoom(ctx);
        this.value = ctx.values().documents();
        this.parser = ctx.values().jsonParser();
        this.printer = ctx.values().jsonPrinter();
    }

    void begin(Args args, boolean writes) {
        limit(!ctx.client().fromPrimary());
        paths.notePassed(writes);
        ambiguity().begin(dialect(args), writes && ctx.effects().listening());
    }

    private Dialect dialect(Args args) {
        if (!ctx.client().fromPrimary()) {
            return Dialect.CLIENT;
        }
        return RedisJsonMark.isOn(args.address(0), args.bytes(0))
                ? Dialect.REDIS_LOG
                : Dialect.DUNLIN_LOG;
    }

    Ambiguity ambiguity() {
        return paths.ambiguity();
    }

    /// Lifts the limits, for a command that has checked all its parts and must not stop between them.
    void commit() {
        limit(false);
    }

    private void limit(boolean on) {
        limited = on;
        steps = 0;
        repliesWithMatch = false;
        paths.begin(on);
    }

    void end() {
        changes.clear();
        matches.clear();
        parser.release();
        printer.release();
    }

    CommandContext ctx() {
        return ctx;
    }

    // Keys

    /// Opens the document of an entry that was looked up.
    ///
    /// @return false if there is no entry
    boolean open(Args args, int key, int ref) {
        if (ref == CommandContext.MISSING) {
            return false;
        }
        check(isDocument(ref), JsonErrors.WRONG_KEY_TYPE);
        value.open(ctx.database(), args.slot(key), ref, args.hash(key));
        return true;
    }

    boolean isDocument(int ref) {
        return ref != CommandContext.MISSING && Entry.kind(ctx.entry(ref)) == ValueKind.JSON;
    }

    boolean read(Args args, int key) {
        return open(args, key, ctx.read(args, key));
    }

    boolean write(Args args, int key) {
        return open(args, key, ctx.write(args, key));
    }

    /// Opens a document that the command has looked up before.
    boolean reopen(Args args, int key) {
        return open(
                args,
                key,
                ctx.database()
                        .find(args.slot(key), args.address(key), args.bytes(key), args.hash(key)));
    }

    JsonValue value() {
        return value;
    }

    JsonDocument document() {
        return value.document();
    }

    /// Ends the changes to the document under the first key.
    void changed(Args args) {
        value.tidy();
        changes.finish();
        ctx.changed(args, 1);
    }

    // Paths

    /// {@return the path in this argument, or the root if the command ends before it}
    JsonPath path(Args args, int argument) {
        return argument < args.count()
                ? paths.parse(args.address(argument), args.bytes(argument), limited)
                : JsonPath.ROOT;
    }

    JsonMatches select(JsonPath path) {
        changes.clear();
        paths.select(path, document(), matches);
        return matches;
    }

    JsonMatches selectParents(JsonPath path) {
        changes.clear();
        paths.selectParents(path, document(), matches);
        return matches;
    }

    /// Opens the document under the first key, which must exist, and skips the matches of other kinds.
    ///
    /// @return how many matches are left
    int selectToChange(Args args, JsonPath path, Predicate<JsonKind> wanted) {
        check(write(args, 1), JsonErrors.NO_KEY);
        select(path);
        int left = matches.count();
        for (int i = 0; i < matches.count(); i++) {
            if (!wanted.test(document().kind(matches.node(i)))) {
                matches.skip(i);
                left--;
            }
        }
        return left;
    }

    JsonMatches matches() {
        return matches;
    }

    MatchChanges changes() {
        return changes;
    }

    // Text

    JsonDocument parse(Args args, int argument) {
        return parser.parse(args.address(argument), args.bytes(argument), limits());
    }

    /// {@return an array of the values in the arguments from `first` on}
    JsonDocument parseAll(Args args, int first) {
        JsonDocument draft = parser.beginArray(args.count() - first, limits());
        for (int i = first; i < args.count(); i++) {
            parser.parseElement(i - first, args.address(i), args.bytes(i));
        }
        return draft;
    }

    JsonPrinter beginText(JsonPrinter.@Nullable Style style) {
        return printer.begin(style, limited ? replyBytesMax : JsonPrinter.TEXT_BYTES_MAX);
    }

    void replyText(ReplyWriter reply) {
        reply.bulk(printer.address(), printer.bytes());
    }

    // Limits

    /// Refuses to put the values of the last draft inside so many containers, if that is too deep.
    void requireDepth(int containers) {
        limits().requireDepth(containers + parser.depth());
    }

    /// Refuses to add so many bytes to the open document, if it would be too large.
    void requireRoom(long bytes) {
        if (bytes > 0) {
            limits().requireBytes(value.liveBytes() + bytes);
        }
    }

    /// {@return whether [#requireRoom(long)] would pass}
    boolean hasRoom(long bytes) {
        return bytes <= 0 || value.liveBytes() + bytes <= limits().bytesMax();
    }

    /// Same as [#requireRoom(long)], for a write that also frees bytes.
    ///
    /// @param peakBytes how far the block grows at most, before they are freed
    void requireRoom(long bytes, long freedBytes, long peakBytes) {
        if (!hasRoom(bytes)) {
            limits().requireBytes(bytes);
            requireRoom(bytes - freedBytes);
            JsonLimits.COPY.requireBytes(document().usedBytes() + peakBytes);
        }
    }

    /// Refuses a write that would stop halfway, because the block cannot grow by so many bytes.
    void requireBlockRoom(long bytes) {
        JsonLimits.BLOCK.requireBytes(document().usedBytes() + bytes);
    }

    LogRoom logRoom() {
        return logRoom;
    }

    /// Counts the nodes of the matches that a reply will have, because a path can repeat a large match thousands of
    /// times. The first match of a command is free, so any document can be read.
    void spendOnReply(IntToLongFunction nodesOfMatch) {
        for (int i = 0; i < matches.count(); i++) {
            if (repliesWithMatch) {
                spend(REPLY_STEPS * nodesOfMatch.applyAsLong(matches.node(i)));
            }
            repliesWithMatch = true;
        }
    }

    /// Same, for a reply with all that is below each match.
    void spendOnWholeMatches() {
        spendOnReply(node -> document().treeBytes(node) / Integer.BYTES);
    }

    void spend(long more) {
        steps += more;
        check(steps <= STEPS_MAX || !limited, TOO_MUCH_WORK);
    }

    private JsonLimits limits() {
        return limited ? JsonLimits.CLIENT : JsonLimits.COPY;
    }
}
