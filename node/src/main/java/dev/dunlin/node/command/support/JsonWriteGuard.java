// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import dev.dunlin.formats.replication.RedisJsonMark;
import dev.dunlin.formats.replication.ValkeyJsonRules;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.offheap.Entry;

/// Refuses a write of JSON that Valkey has applied differently (ADR 80).
///
/// Thread: the node's loop.
public final class JsonWriteGuard {
    /// The beginning of the error for a write that has another result in Valkey.
    public static final String OF_VALKEY = "ERR the logged command ";

    private JsonWriteGuard() {}

    /// Call this before a JSON command changes anything.
    public static void check(CommandContext ctx, Args args) {
        if (ctx.client().fromPrimary()
                && (ctx.client().replaysValkey() || ctx.services().followsValkeyJson())) {
            requireResultOfValkey(ctx, args);
        }
    }

    /// A replica passes its primary's commands on as they are. So if it applied Valkey's rules, its own file and its
    /// replicas would differ. After a refusal it makes a full sync.
    private static void requireResultOfValkey(CommandContext ctx, Args args) {
        String refusal = ValkeyJsonRules.refusal(args.count(), args::text);
        if (refusal != null) {
            throw refused(args, refusal);
        }
        for (int key : ValkeyJsonRules.keysLosingTtl(args.count(), args::text)) {
            int ref = ctx.write(args, key);
            if (ref != CommandContext.MISSING && Entry.expires(ctx.entry(ref))) {
                throw refused(args, "removes the key's TTL in Valkey, but not here");
            }
        }
    }

    private static CommandException refused(Args args, String reason) {
        return new CommandException(
                RespError.of(OF_VALKEY + RedisJsonMark.without(args.text(0)) + " " + reason));
    }
}
