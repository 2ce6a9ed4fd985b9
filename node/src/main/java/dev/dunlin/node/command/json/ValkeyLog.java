// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.node.command.json.PortableLog.JSON_DEL;
import static dev.dunlin.node.command.json.PortableLog.JSON_SET;
import static dev.dunlin.node.command.json.PortableLog.ROOT;
import static dev.dunlin.node.command.json.PortableLog.copy;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.formats.replication.ValkeyJsonRules;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.log.Effects;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.json.JsonPrinter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Keeps Valkey replicas equal to this node, although some JSON writes have another result there (ADR 80).
///
/// While one is attached, such a write is logged as the whole document and its TTL. Where that is not possible, Valkey
/// needs a full sync. A write is never refused for this.
///
/// Thread: the node's loop.
final class ValkeyLog {
    /// The memory of a write's documents, above which they are not logged.
    private static final long DOCUMENT_BYTES_MAX = 16 << 20;

    /// For each key: the other words of its commands, and what RESP adds.
    private static final int COMMAND_BYTES = 128;

    private ValkeyLog() {}

    /// Call this after a write that has changed something.
    static void afterWrite(JsonCall call, Args args) {
        NodeServices node = call.ctx().services();
        if (node.isWritableReplica() && !call.ctx().client().fromPrimary()) {
            return;
        }
        // Without Valkey the write is not judged, which saves time. A replica passes its primary's
        // commands on as they are.
        boolean safe =
                node.feedsValkey()
                        && (!differs(call, args)
                                || (!node.replication().isReplica() && logDocuments(call, args)));
        if (!safe) {
            node.keepWriteFromValkey();
        }
    }

    private static boolean differs(JsonCall call, Args args) {
        return call.ctx().effects().isRewritten()
                || ValkeyJsonRules.refusal(args.count(), args::text) != null
                || ValkeyJsonRules.keysLosingTtl(args.count(), args::text).stream()
                        .anyMatch(key -> call.reopen(args, key) && Entry.expires(entry(call)));
    }

    /// {@return false if there is no room for them; then the write is logged as usual}
    private static boolean logDocuments(JsonCall call, Args args) {
        List<byte[][]> commands = new ArrayList<>();
        Set<Integer> entries = new HashSet<>();
        long documentBytes = 0;
        long bytes = 0;
        int end = args.is(0, "json.mset") ? args.count() : 2;
        for (int key = 1; key < end; key += 3) {
            boolean exists = call.reopen(args, key);
            if (exists && !entries.add(call.value().ref())) {
                continue;
            }
            documentBytes += exists ? call.value().liveBytes() : 0;
            if (documentBytes > DOCUMENT_BYTES_MAX) {
                return false;
            }
            JsonPrinter text =
                    call.ctx().values().jsonPrinter().begin(null, JsonPrinter.TEXT_BYTES_MAX);
            if (exists) {
                text.value(call.document(), call.document().root());
            }
            bytes += COMMAND_BYTES + 2L * args.bytes(key) + text.bytes();
            if (bytes > call.logRoom().bytes() || !HeapBudget.hasRoom(bytes)) {
                return false;
            }
            byte[] name = copy(args.address(key), args.bytes(key));
            commands.add(
                    exists
                            ? new byte[][] {
                                JSON_SET, name, ROOT, copy(text.address(), text.bytes())
                            }
                            : new byte[][] {JSON_DEL, name, ROOT});
            if (exists && Entry.expires(entry(call))) {
                byte[] time = Long.toString(Entry.expireAtMs(entry(call))).getBytes(US_ASCII);
                commands.add(new byte[][] {JsonSetCommands.PEXPIREAT, name, time});
            }
        }
        Effects effects = call.ctx().effects();
        if (!effects.discardOwn()) {
            return false;
        }
        call.logRoom().take(bytes);
        commands.forEach(effects::instead);
        return true;
    }

    /// {@return the address of the open document's entry}
    private static long entry(JsonCall call) {
        return call.ctx().entry(call.value().ref());
    }
}
