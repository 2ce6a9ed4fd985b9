// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamValue;
import java.util.ArrayList;
import java.util.List;

/// Logs changes of consumer groups: not what the client asked for, but the outcome.
///
/// Thread: the node's loop.
final class StreamEffects {
    private static final byte[] XCLAIM = bytes("XCLAIM");
    private static final byte[] XACK = bytes("XACK");
    private static final byte[] XGROUP = bytes("XGROUP");
    private static final byte[] SETID = bytes("SETID");
    private static final byte[] CREATE_CONSUMER = bytes("CREATECONSUMER");
    private static final byte[] ENTRIES_READ = bytes("ENTRIESREAD");
    private static final byte[] ZERO = bytes("0");
    private static final byte[] TIME = bytes("TIME");
    private static final byte[] RETRY_COUNT = bytes("RETRYCOUNT");
    private static final byte[] FORCE = bytes("FORCE");
    private static final byte[] JUST_ID = bytes("JUSTID");
    private static final byte[] LAST_ID = bytes("LASTID");

    /// Limits the reply that a replica builds for one XCLAIM, and discards.
    private static final int IDS_PER_CLAIM_MAX = 100;

    private StreamEffects() {}

    /// Logs which consumer has an entry. A replica that does not have the entry any more removes it from the pending ones.
    ///
    /// @param id the entry's id, as text for the log
    static void delivered(
            CommandContext ctx,
            StreamValue stream,
            byte[] key,
            byte[] groupName,
            int group,
            byte[] id,
            int delivery) {
        StreamGroups groups = stream.groups();
        int consumer = groups.consumer(delivery);
        ctx.effects()
                .instead(
                        XCLAIM,
                        key,
                        groupName,
                        HeapRoom.copy(groups.nameAddress(consumer), groups.nameBytes(consumer)),
                        ZERO,
                        id,
                        TIME,
                        bytes(Long.toString(groups.deliveredMs(delivery))),
                        RETRY_COUNT,
                        bytes(Long.toString(groups.deliveries(delivery))),
                        FORCE,
                        JUST_ID,
                        LAST_ID,
                        bytes(groups.lastId(group, new StreamId()).toString()));
    }

    /// Logs that a consumer has read its pending entries again. XCLAIM without JUSTID increments their delivery counts.
    static void deliveredAgain(
            CommandContext ctx, Args args, int key, int group, int consumer, List<byte[]> ids) {
        for (int from = 0; from < ids.size(); from += IDS_PER_CLAIM_MAX) {
            List<byte[]> words =
                    new ArrayList<>(
                            List.of(
                                    XCLAIM,
                                    args.copy(key),
                                    args.copy(group),
                                    args.copy(consumer),
                                    ZERO));
            words.addAll(ids.subList(from, Math.min(ids.size(), from + IDS_PER_CLAIM_MAX)));
            words.add(TIME);
            words.add(bytes(Long.toString(ctx.unixMs())));
            ctx.effects().instead(words.toArray(byte[][]::new));
        }
    }

    static void acknowledged(CommandContext ctx, byte[] key, byte[] groupName, byte[] id) {
        ctx.effects().instead(XACK, key, groupName, id);
    }

    /// Logs how far a group has read.
    static void groupAdvanced(
            CommandContext ctx, StreamValue stream, byte[] key, byte[] groupName, int group) {
        if (ctx.effects().listening()) {
            StreamGroups groups = stream.groups();
            ctx.effects()
                    .instead(
                            XGROUP,
                            SETID,
                            key,
                            groupName,
                            bytes(groups.lastId(group, new StreamId()).toString()),
                            ENTRIES_READ,
                            bytes(Long.toString(groups.entriesRead(group))));
        }
    }

    static void consumerCreated(CommandContext ctx, Args args, int key, int group, int consumer) {
        ctx.effects()
                .instead(
                        XGROUP,
                        CREATE_CONSUMER,
                        args.copy(key),
                        args.copy(group),
                        args.copy(consumer));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(US_ASCII);
    }
}
