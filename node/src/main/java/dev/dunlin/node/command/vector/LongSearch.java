// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.vector;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.vector.VectorSearch;
import dev.dunlin.store.value.vector.VectorSetValue;
import org.jspecify.annotations.Nullable;

/// A VSIM that takes long: it continues in later turns of the loop, so that other clients are served meanwhile. Its own client is
/// blocked.
///
/// If the set changes, the search restarts. After [#TRIES] tries it runs without pausing.
///
/// Thread: the node's loop.
final class LongSearch implements ClientWait {
    private static final int TRIES = 3;

    private final CommandContext ctx;
    private final Client client;
    private final Database database;
    private final byte[] key;
    private final SimilarityCommand command;

    private VectorSearch search;
    private int tries = 1;
    private boolean cancelled;

    /// What is charged to the client.
    private long heapBytes;

    /// What the key, the vector and the parsed filter take.
    private final long requestBytes;

    private LongSearch(
            CommandContext ctx, Args args, SimilarityCommand command, VectorSearch search) {
        this.ctx = ctx;
        this.client = ctx.client();
        this.database = ctx.database();
        this.key = args.copy(1);
        this.command = command;
        this.search = search;
        this.requestBytes = requestBytes(args);
    }

    private static long requestBytes(Args args) {
        long bytes = 0;
        for (int i = 1; i < args.count(); i++) {
            bytes +=
                    args.bytes(i)
                            * (args.is(i - 1, "filter") ? (long) VectorFilter.PARSED_BYTES : 1);
        }
        return bytes;
    }

    /// {@return whether the client may keep the search until a later turn} If not, it must be finished at once.
    static boolean hasRoom(CommandContext ctx, Args args, VectorSearch search) {
        return ctx.client().heap().hasRoom(requestBytes(args) + search.heapBytes());
    }

    private void charge(long bytes) {
        client.heap().charge(bytes - heapBytes);
        heapBytes = bytes;
    }

    /// Continues a search, which must be the last that has begun, and blocks its client.
    static void continueLater(
            CommandContext ctx,
            Args args,
            VectorSetValue set,
            SimilarityCommand command,
            VectorSearch search) {
        set.keep();
        var later = new LongSearch(ctx, args, command, search);
        later.charge(later.requestBytes + search.heapBytes());
        later.client.block(later);
        ctx.services().after(0, later::advance);
    }

    @Override
    public Kind kind() {
        return Kind.COMMAND;
    }

    @Override
    public void cancel() {
        cancelled = true;
        charge(0);
    }

    /// {@return the set as it is now, or null if it is gone or another one}
    private @Nullable VectorSetValue set() {
        int ref = ctx.finder().findByName(database, key);
        if (ref == CommandContext.MISSING || Entry.kind(ctx.entry(ref)) != ValueKind.VECTOR_SET) {
            return null;
        }
        VectorSetValue set = ctx.values().vectorSets().open(ref);
        return command.fits(set) ? set : null;
    }

    private void advance() {
        if (cancelled) {
            return;
        }
        VectorSetValue set = set();
        boolean done = set == null;
        if (set != null) {
            if (!set.isCurrent(search)) {
                search = command.begin(set);
                set.keep();
                tries++;
            }
            done =
                    command.advance(
                            search,
                            tries > TRIES || !client.heap().hasRoom(0)
                                    ? Long.MAX_VALUE
                                    : SimilarityCommand.slice(set));
        }
        charge(done ? 0 : requestBytes + search.heapBytes());
        if (done) {
            client.link().endWait(this::finish);
        } else {
            ctx.services().after(0, this::advance);
        }
    }

    /// The reply may have to wait for a batch of commands that is running, so the set may have changed once more.
    private void finish(ReplyWriter reply) {
        VectorSetValue set = set();
        if (set == null) {
            reply.array(0);
            return;
        }
        if (!set.isCurrent(search)) {
            search = command.begin(set);
            command.advance(search, Long.MAX_VALUE);
        }
        command.write(set, search, reply);
        set.reuse(search);
    }
}
