// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.GroupIndex;
import dev.dunlin.store.value.stream.StreamCursor;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamValue;
import org.jspecify.annotations.Nullable;

/// The options of XADD and XTRIM: which entries to remove from the start of a stream, and the id of XADD's new entry.
///
/// Thread: the node's loop. All commands share one object, one after the other, so that nothing is allocated for each.
final class StreamTrim {
    /// An id as an array, and its places in lists.
    private static final int LOGGED_ID_BYTES = 64;

    private static final long LIMIT_MAX = 1_000_000;
    private static final long LIMIT_WITHOUT_NODES = 10_000;
    private static final long LIMIT_NODES = 100;
    private static final byte[] EXACTLY = "=".getBytes(US_ASCII);
    private static final byte[] XTRIM = "XTRIM".getBytes(US_ASCII);
    private static final byte[] MAXLEN = "MAXLEN".getBytes(US_ASCII);

    private enum Strategy {
        NONE,
        LENGTH,
        ID
    }

    private Strategy strategy = Strategy.NONE;
    private boolean roughly;
    private long lengthMax;
    private final StreamId firstId = new StreamId();
    private final StreamId lowest = new StreamId();
    private final StreamId last = new StreamId();
    private long limit;
    private References rule = References.KEEP;

    /// What was deleted entry by entry, because of a rule about references; null if nothing was.
    private @Nullable StreamDeletions deletions;

    /// Index of the argument that says how far to trim.
    private int position;

    private boolean createsStream = true;
    private final IdempotentAdd idempotent = new IdempotentAdd();
    private final StreamId id = new StreamId();
    private boolean idGiven;
    private boolean sequenceGiven = true;

    /// Index of the argument with the id.
    private int idPosition;

    /// Parses the options of XADD, up to the id.
    StreamTrim ofAdd(CommandContext ctx, Args args) {
        return parse(ctx, args, true);
    }

    /// Parses the options of XTRIM.
    StreamTrim ofTrim(CommandContext ctx, Args args) {
        return parse(ctx, args, false);
    }

    private StreamTrim parse(CommandContext ctx, Args args, boolean add) {
        strategy = Strategy.NONE;
        roughly = false;
        limit = 0;
        rule = References.KEEP;
        deletions = null;
        createsStream = true;
        idempotent.reset();
        idGiven = false;
        sequenceGiven = true;
        boolean limitGiven = false;
        boolean ruleGiven = false;
        int i = 2;
        for (; i < args.count(); i++) {
            boolean more = i + 1 < args.count();
            if (add && StreamIds.isSign(args, i, '*')) {
                break;
            }
            if (args.is(i, "maxlen") && more) {
                i = parseThreshold(args, i, Strategy.LENGTH);
            } else if (args.is(i, "minid") && more) {
                i = parseThreshold(args, i, Strategy.ID);
            } else if (args.is(i, "limit") && more) {
                limit = args.longAt(++i);
                if (limit < 0) {
                    throw new CommandException(RespError.NEGATIVE_LIMIT);
                }
                limitGiven = true;
            } else if (!ruleGiven && References.named(args, i) != null) {
                rule = requireNonNull(References.named(args, i));
                ruleGiven = true;
            } else if (add && args.is(i, "nomkstream")) {
                createsStream = false;
            } else if (add) {
                int words = idempotent.parse(args, i);
                if (words > 0) {
                    i += words;
                    continue;
                }
                sequenceGiven = StreamIds.parseNew(args, i, id);
                idempotent.checkExplicitId(ctx);
                idGiven = true;
                break;
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        idPosition = i;
        if (limit != 0 && strategy == Strategy.NONE) {
            throw new CommandException(RespError.LIMIT_WITHOUT_STRATEGY);
        }
        if (!add && strategy == Strategy.NONE) {
            throw new CommandException(RespError.TRIM_WITHOUT_STRATEGY);
        }
        setLimit(ctx, limitGiven);
        return this;
    }

    /// {@return index of the last argument that was read}
    private int parseThreshold(Args args, int option, Strategy wanted) {
        if (strategy != Strategy.NONE) {
            throw new CommandException(RespError.TWO_TRIM_STRATEGIES);
        }
        int at = option + 1;
        roughly = false;
        if (option + 2 < args.count()) {
            if (args.is(at, "~")) {
                roughly = true;
                at++;
            } else if (args.is(at, "=")) {
                at++;
            }
        }
        if (wanted == Strategy.LENGTH) {
            lengthMax = args.longAt(at);
            if (lengthMax < 0) {
                throw new CommandException(RespError.NEGATIVE_MAXLEN);
            }
        } else {
            StreamIds.parse(args, at, firstId);
        }
        strategy = wanted;
        position = at;
        return at;
    }

    private void setLimit(CommandContext ctx, boolean given) {
        if (ctx.client().fromPrimary()) {
            // What the primary logged is exact.
            limit = 0;
        } else if (given && !roughly) {
            throw new CommandException(RespError.LIMIT_WITHOUT_TILDE);
        } else if (!given && roughly) {
            long nodeEntries = ctx.values().streams().nodeEntriesMax();
            limit =
                    nodeEntries <= 0 || nodeEntries > Long.MAX_VALUE / LIMIT_NODES
                            ? LIMIT_WITHOUT_NODES
                            : Math.min(LIMIT_MAX, LIMIT_NODES * nodeEntries);
        }
    }

    boolean createsStream() {
        return createsStream;
    }

    IdempotentAdd idempotent() {
        return idempotent;
    }

    int idPosition() {
        return idPosition;
    }

    /// {@return whether the client gave the id, or at least its milliseconds}
    boolean idGiven() {
        return idGiven;
    }

    boolean sequenceGiven() {
        return sequenceGiven;
    }

    StreamId id() {
        return id;
    }

    /// Requires room in the Java heap for the ids that are logged when entries are deleted one by one. Called before anything is changed.
    void requireRoom(@Nullable StreamValue stream) {
        if (stream == null || !hasRule() || strategy == Strategy.NONE) {
            return;
        }
        long most = Math.min(excess(stream), limit == 0 ? Long.MAX_VALUE : limit);
        if (most <= 0) {
            return;
        }
        long entries = 0;
        StreamCursor cursor = candidates(stream);
        while (entries < most && cursor.next()) {
            last.set(cursor.ms(), cursor.seq());
            entries++;
        }
        long pending =
                rule == References.DELETE && entries > 0 ? pending(stream.groups(), entries) : 0;
        HeapRoom.require((entries + pending) * LOGGED_ID_BYTES);
    }

    /// {@return at least how often groups have one of so many entries pending, which end at `last`}
    private long pending(StreamGroups groups, long entries) {
        long[] sum = {0};
        boolean _ =
                groups.index()
                        .anyPending(
                                0,
                                0,
                                last.ms(),
                                last.seq(),
                                group -> {
                                    sum[0] += Math.min(entries, groups.groupPending(group));
                                    return false;
                                });
        return sum[0];
    }

    /// {@return the cursor before the entries that the threshold and the rule may allow to delete}
    private StreamCursor candidates(StreamValue stream) {
        last.setMax();
        if (strategy == Strategy.ID && !last.set(firstId).decrement()) {
            // No entry has the lowest id.
            last.setMin();
        }
        if (rule == References.ACKNOWLEDGED) {
            GroupIndex index = stream.groups().index();
            if (last.comparedTo(index.readMs(), index.readSeq()) > 0) {
                last.set(index.readMs(), index.readSeq());
            }
        }
        return stream.cursor().forward(stream.address(), lowest, last);
    }

    /// {@return how many entries were removed}
    long apply(CommandContext ctx, StreamValue stream) {
        if (hasRule() && strategy != Strategy.NONE) {
            return deleteOneByOne(ctx, stream);
        }
        return switch (strategy) {
            case NONE -> 0;
            case LENGTH -> stream.trimToLength(lengthMax, !roughly, limit);
            case ID -> stream.trimToId(firstId, !roughly, limit);
        };
    }

    /// {@return whether pending entries are treated in a special way, so that each entry has to be looked at}
    boolean hasRule() {
        return rule != References.KEEP;
    }

    private long deleteOneByOne(CommandContext ctx, StreamValue stream) {
        if (excess(stream) <= 0) {
            return 0;
        }
        var all = new StreamDeletions(ctx, stream, rule).trimming();
        StreamCursor cursor = candidates(stream);
        // The limit counts only deletions, or entries that stay pending would use it up at every
        // call.
        while (excess(stream) > 0 && (limit == 0 || all.count() < limit) && cursor.next()) {
            all.deleteShown(cursor);
        }
        all.end();
        deletions = all;
        return all.count();
    }

    /// {@return how many entries are too many}
    private long excess(StreamValue stream) {
        return strategy == Strategy.LENGTH ? stream.length() - lengthMax : Long.MAX_VALUE;
    }

    /// Logs the entry that XADD has added, without the options.
    void logEntry(CommandContext ctx, Args args, StreamId added) {
        if (ctx.effects().listening()) {
            byte[][] command = new byte[args.count() - idPosition + 2][];
            command[0] = args.copy(0);
            command[1] = args.copy(1);
            command[2] = added.toString().getBytes(US_ASCII);
            for (int i = 3; i < command.length; i++) {
                command[i] = args.copy(idPosition + i - 2);
            }
            ctx.effects().instead(command);
        }
    }

    /// Logs what [#apply] has removed, as commands of their own.
    void logTrimmed(CommandContext ctx, Args args, StreamValue stream, long trimmed) {
        if (deletions != null) {
            deletions.log(args.copy(1));
        } else if (trimmed > 0 && ctx.effects().listening()) {
            ctx.effects()
                    .instead(
                            XTRIM,
                            args.copy(1),
                            MAXLEN,
                            Long.toString(stream.length()).getBytes(US_ASCII));
        }
    }

    boolean isRough() {
        return roughly;
    }

    /// Changes a copy of the arguments so that it says exactly how far the stream was trimmed. Call this after trimming.
    void makeExact(byte[][] args, StreamValue stream) {
        args[position - 1] = EXACTLY;
        args[position] =
                strategy == Strategy.LENGTH
                        ? Long.toString(stream.length()).getBytes(US_ASCII)
                        : stream.firstStoredId(firstId).toString().getBytes(US_ASCII);
    }
}
