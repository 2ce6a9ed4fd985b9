// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.StreamPart;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.services.KeyPayload;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/// Applies the payload of a [Slice] to one key. Each operation runs as a command of the client, and is logged as that command. So every
/// replica can apply it, and a snapshot may begin between any two slices.
///
/// Thread: the node's loop; one object for each RESTORE.
final class SliceRunner {
    private static final int NAME_BYTES_MAX = 32;
    private static final Map<String, SliceOperation> OPERATIONS =
            Arrays.stream(SliceOperation.values())
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    SliceOperation::name, operation -> operation));

    /// The part of the memory for data that must stay free, because the node ends when that is full.
    private static final int RESERVED_PART = 32;

    /// The part of the heap that an idempotent id may take, as in XADD.
    private static final int ID_HEAP_PART = 32;

    private final CommandContext context;
    private final ReplyWriter reply;
    private final long key;
    private final int keyBytes;
    private final Args args;
    private long[] addresses = {};
    private int[] lengths = {};

    // What is left of the payload.
    private long at;
    private long end;

    /// @param reply of the RESTORE, in which nothing is left
    SliceRunner(CommandContext context, ReplyWriter reply, long key, int keyBytes) {
        this.context = context;
        this.reply = reply;
        this.key = key;
        this.keyBytes = keyBytes;
        this.args = new Args(context.keyspace().index(), context.services().clusterEnabled());
    }

    /// Runs all operations of a payload.
    ///
    /// @throws CommandException at the first one that is invalid or fails
    void apply(long payload, int bytes) {
        at = payload;
        end = payload + bytes;
        while (at < end) {
            readOperation();
            SliceOperation operation = OPERATIONS.get(args.bytesAsText(0, NAME_BYTES_MAX));
            if (operation == null) {
                throw new CommandException(RespError.BAD_DATA_FORMAT);
            }
            run(operation);
        }
        // The source keeps a key that is refused; an evicted key would be lost. Garbage is freed
        // before any key is evicted.
        CommandException.check(
                context.services().hasRoomForMigratedKey(0) || context.keyspace().hasGarbage(),
                RespError.OOM);
    }

    /// Runs a command of the node itself on the key.
    void command(String name, byte[]... arguments) {
        ByteBuf words = PooledByteBufAllocator.DEFAULT.directBuffer();
        try {
            words.writeIntLE(1 + arguments.length)
                    .writeIntLE(name.length())
                    .writeBytes(KeyPayload.word(name));
            for (byte[] argument : arguments) {
                words.writeIntLE(argument.length).writeBytes(argument);
            }
            at = words.memoryAddress();
            end = at + words.writerIndex();
            readOperation();
            call();
        } finally {
            words.release();
        }
    }

    /// Binds `args` to the next operation, with the key in its place.
    private void readOperation() {
        int count = readLength() + 1;
        require(
                count > 1
                        && count - 1 <= (end - at) / Integer.BYTES
                        && count <= HeapBudget.argumentsMax());
        if (count > addresses.length) {
            HeapRoom.require((long) (Long.BYTES + Integer.BYTES) * count);
            addresses = new long[count];
            lengths = new int[count];
        }
        readWord(0);
        args.bind(addresses, lengths, 0, 1);
        int keyPosition = count > 2 && args.is(0, "xgroup") ? 2 : 1;
        for (int i = 1; i < count; i++) {
            if (i != keyPosition) {
                readWord(i);
            }
        }
        addresses[keyPosition] = key;
        lengths[keyPosition] = keyBytes;
        args.bind(addresses, lengths, 0, count);
    }

    private void readWord(int position) {
        lengths[position] = readLength();
        addresses[position] = at;
        at += lengths[position];
    }

    private int readLength() {
        require(end - at >= Integer.BYTES);
        int length = Memory.getInt(at);
        at += Integer.BYTES;
        require(length >= 0 && length <= end - at);
        return length;
    }

    private static void require(boolean valid) {
        CommandException.check(valid, RespError.BAD_DATA_FORMAT);
    }

    private void run(SliceOperation operation) {
        switch (operation) {
            case DEL -> {
                // Further words would be other keys.
                require(args.count() == 2);
                call();
            }
            case SETRANGE -> setRange();
            case XADD -> {
                // With a complete id and no options it is logged as it is, so a long entry needs no
                // heap.
                require(args.count() > 2 && hasCompleteId());
                callAsPrimary();
            }
            case XIDMPRECORD -> {
                // A client cannot record the id of an entry that is gone.
                require(
                        args.count() == 5
                                && Math.max(args.bytes(2), args.bytes(3))
                                        <= HeapBudget.maxBytes() / ID_HEAP_PART);
                callAsPrimary();
            }
            // A field from Valkey or from a payload can expire later than clients may ask for.
            case HPEXPIREAT -> {
                context.runner().requireHeapFor(command(), args);
                callAsPrimary();
            }
            case LENGTH -> checkLength();
            case CONSUMER_TIMES -> setConsumerTimes();
            case IDEMPOTENCY_COUNTS -> {
                require(args.count() == 4 && args.longAt(2) >= 0 && args.longAt(3) >= 0);
                context.values()
                        .streamBuilder()
                        .add(
                                stream(),
                                new StreamPart.IdempotencyCounts(args.longAt(2), args.longAt(3)));
            }
            default -> call();
        }
    }

    private boolean hasCompleteId() {
        for (int i = 0; i < args.bytes(2); i++) {
            byte letter = Memory.getByte(args.address(2) + i);
            if (letter != '-' && (letter < '0' || letter > '9')) {
                return false;
            }
        }
        return true;
    }

    /// A string may be as long as in a DUMP payload, although `proto-max-bulk-len` is lower.
    private void setRange() {
        require(args.count() == 4);
        Settings settings = context.services().settings();
        long bytesMax =
                Math.max(
                        settings.get(Directives.MAX_BULK_BYTES),
                        RdbLimits.DEFAULT.stringBytesMax());
        CommandException.check(
                args.longAt(2) <= bytesMax - args.bytes(3), RespError.STRING_TOO_LONG);
        int ref = context.writeString(args, 1);
        long growth =
                args.longAt(2)
                        + args.bytes(3)
                        - (ref == CommandContext.MISSING
                                ? 0
                                : Entry.valueBytes(context.entry(ref)));
        Keyspace keyspace = context.keyspace();
        long limit = settings.get(Directives.MAX_MEMORY);
        long regionBytes = keyspace.regionBytes() - keyspace.regionBytes() / RESERVED_PART;
        long roomBytes = limit == 0 ? regionBytes : Math.min(limit, regionBytes);
        CommandException.check(
                growth <= 0
                        || keyspace.releaseSpareUntil(
                                () -> keyspace.usedBytes() + growth <= roomBytes),
                RespError.OOM);
        callAsPrimary();
    }

    private void checkLength() {
        require(args.count() == 3);
        int ref = context.write(args, 1);
        long length = ref == CommandContext.MISSING ? 0 : ValueCopy.length(context, ref);
        if (length != args.longAt(2)) {
            throw new CommandException(
                    RespError.of(
                            "ERR The migrated value has the length "
                                    + length
                                    + " instead of "
                                    + args.longAt(2)));
        }
    }

    private StreamValue stream() {
        int ref = context.require(context.write(args, 1), ValueKind::isStream);
        require(ref != CommandContext.MISSING);
        return context.values().streams().open(context.database(), args.slot(1), ref, args.hash(1));
    }

    private void setConsumerTimes() {
        require(args.count() == 6);
        StreamGroups groups = stream().groups();
        int group = groups.find(args.address(2), args.bytes(2));
        require(group != StreamGroups.MISSING);
        int consumer = groups.findConsumer(group, args.address(3), args.bytes(3));
        require(consumer != StreamGroups.MISSING);
        groups.seenMs(consumer, args.longAt(4));
        groups.activeMs(consumer, args.longAt(5));
    }

    /// Runs the command without the limits for clients.
    private void callAsPrimary() {
        Client client = context.client();
        client.fromPrimary(true);
        try {
            call();
        } finally {
            client.fromPrimary(false);
        }
    }

    private Command command() {
        Command row = context.services().commands().findLogged(args);
        Command command = row != null && row.isContainer() ? row.resolve(args) : row;
        if (command == null || !command.acceptsArity(args.count())) {
            throw new CommandException(RespError.BAD_DATA_FORMAT);
        }
        return command;
    }

    /// Each command is a unit of its own in the log. A replica that does not know one would discard a whole transaction.
    private void call() {
        Command command = command();
        CommandRunner runner = context.runner();
        long mark = reply.mark();
        runner.runTogether(() -> runner.callInside(context.client(), command, args, reply));
        reply.rewind(mark);
        RespError failure = runner.failure();
        if (failure != null) {
            throw new CommandException(failure);
        }
    }
}
