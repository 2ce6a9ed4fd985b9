// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import dev.dunlin.node.acl.Need;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.args.Reach;
import dev.dunlin.node.command.support.KeyWait;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.stream.StreamId;
import java.util.List;

/// The parsed arguments of XREAD or XREADGROUP: the streams to read, the id to read after in each, and the
/// group and consumer to read for.
///
/// Keys, group and consumer are kept as indexes of arguments. [StreamReadCommands] fills in the ids, because `$` means
/// the last entry at that moment.
///
/// Thread: the node's loop; one object per command.
final class StreamRead {
    /// The key specifications of XREAD and XREADGROUP, as COMMAND prints them.
    static final KeySpec KEYS = keys(1);

    static final KeySpec GROUP_KEYS = keys(4);

    /// The value of `timeoutMs` for a client that does not want to wait.
    static final long NO_BLOCK = -1;

    /// Stands for a MAXCOUNT or MAXSIZE that was not given.
    static final long NO_LIMIT = Long.MAX_VALUE;

    private static final int NO_GROUP = 0;
    private static final long NO_CLAIM = -1;
    private static final RespError XREAD_WITH_CLAIM =
            RespError.of(
                    "ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead.");
    private static final RespError BAD_MIN_IDLE =
            RespError.of("ERR min-idle-time is not an integer or out of range");
    private static final RespError NEGATIVE_MIN_IDLE =
            RespError.of("ERR min-idle-time must be a positive integer");

    private static final RespError BAD_MAX_COUNT =
            RespError.of("ERR MAXCOUNT must be a positive integer");
    private static final RespError BAD_MAX_SIZE =
            RespError.of("ERR MAXSIZE must be a positive integer");
    private static final RespError MAX_COUNT_BELOW_COUNT =
            RespError.of("ERR MAXCOUNT must be greater than or equal to COUNT");

    private boolean ofGroup;
    private long count;
    private long entriesMax = NO_LIMIT;
    private long replyBytesMax = NO_LIMIT;
    private long timeoutMs = NO_BLOCK;
    private boolean noAck;
    private long minIdleMs = NO_CLAIM;
    private int group = NO_GROUP;
    private int firstKey;
    private int streams;

    /// Two longs for each stream: the id to read after, or the highest id for entries that were never delivered to the group.
    private long[] ids = {};

    private StreamRead() {}

    private static KeySpec keys(int startFrom) {
        return new KeySpec(
                List.of("RO", "access"),
                new KeySpec.Begin.Keyword("STREAMS", startFrom),
                new KeySpec.Find.Range(-1, 1, 2));
    }

    /// Visits the keys of XREADGROUP, which its key specification misses if a group or a consumer is named `streams`.
    static void visitKeys(Args args, Reach.Visitor to) {
        int word = 1;
        while (word < args.count() && !args.is(word, "streams")) {
            word += args.is(word, "group") ? 3 : 1;
        }
        for (int i = 1; i <= (args.count() - word - 1) / 2; i++) {
            to.name(word + i, Need.READ);
        }
    }

    /// Parses the options up to the list of streams.
    static StreamRead parse(CommandContext ctx, Args args, boolean group) {
        var request = new StreamRead();
        request.ofGroup = group;
        request.parseOptions(ctx, args);
        return request;
    }

    private void parseOptions(CommandContext ctx, Args args) {
        for (int i = 1; i < args.count() && firstKey == 0; i++) {
            int more = args.count() - i - 1;
            if (args.is(i, "block") && more > 0) {
                timeoutMs = KeyWait.timeoutOfMillis(ctx, args, ++i);
            } else if (args.is(i, "count") && more > 0) {
                count = Math.max(0, args.longAt(++i));
            } else if (args.is(i, "maxcount") && more > 0) {
                entriesMax = args.longAt(++i);
                CommandException.check(entriesMax > 0, BAD_MAX_COUNT);
            } else if (args.is(i, "maxsize") && more > 0) {
                replyBytesMax = args.longAt(++i);
                CommandException.check(replyBytesMax > 0, BAD_MAX_SIZE);
            } else if (args.is(i, "streams") && more > 0) {
                firstKey = i + 1;
                streams = more / 2;
                if (more % 2 != 0) {
                    throw new CommandException(
                            ofGroup ? RespError.XREADGROUP_UNBALANCED : RespError.XREAD_UNBALANCED);
                }
            } else if (args.is(i, "group") && more > 1) {
                if (!ofGroup) {
                    throw new CommandException(RespError.XREAD_WITH_GROUP);
                }
                group = i + 1;
                i += 2;
            } else if (args.is(i, "claim") && more > 0) {
                CommandException.check(ofGroup, XREAD_WITH_CLAIM);
                minIdleMs = args.longAt(++i, BAD_MIN_IDLE);
                CommandException.check(minIdleMs >= 0, NEGATIVE_MIN_IDLE);
            } else if (args.is(i, "noack")) {
                if (!ofGroup) {
                    throw new CommandException(RespError.XREAD_WITH_NOACK);
                }
                noAck = true;
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        if (firstKey == 0) {
            throw new CommandException(RespError.SYNTAX);
        }
        if (ofGroup && group == NO_GROUP) {
            throw new CommandException(RespError.XREADGROUP_WITHOUT_GROUP);
        }
        CommandException.check(entriesMax >= count, MAX_COUNT_BELOW_COUNT);
        ids = new long[2 * streams];
    }

    boolean ofGroup() {
        return ofGroup;
    }

    /// {@return the most entries to read from each stream, 0 for all}
    long count() {
        return count;
    }

    /// {@return MAXCOUNT: the most entries of all streams together}
    long entriesMax() {
        return entriesMax;
    }

    /// {@return MAXSIZE}
    long replyBytesMax() {
        return replyBytesMax;
    }

    boolean limitsWholeReply() {
        return entriesMax != NO_LIMIT || replyBytesMax != NO_LIMIT;
    }

    /// {@return how long to wait when there is nothing: 0 for ever, [#NO_BLOCK] not at all}
    long timeoutMs() {
        return timeoutMs;
    }

    /// {@return whether entries need no acknowledgement}
    boolean noAck() {
        return noAck;
    }

    /// {@return whether idle pending entries are taken before new ones}
    boolean claims() {
        return minIdleMs != NO_CLAIM;
    }

    long minIdleMs() {
        return minIdleMs;
    }

    int streams() {
        return streams;
    }

    /// {@return index of the argument with the group's name}
    int group() {
        return group;
    }

    /// {@return index of the argument with the consumer's name}
    int consumer() {
        return group + 1;
    }

    /// {@return index of the argument with a stream's key}
    int key(int stream) {
        return firstKey + stream;
    }

    /// {@return index of the argument with a stream's id}
    int id(int stream) {
        return firstKey + streams + stream;
    }

    /// {@return the id to read after; the highest id for entries that were never delivered to the group}
    StreamId behind(int stream, StreamId target) {
        return target.set(ids[2 * stream], ids[2 * stream + 1]);
    }

    void setBehind(int stream, StreamId id) {
        ids[2 * stream] = id.ms();
        ids[2 * stream + 1] = id.seq();
    }
}
