// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.formats.replication.RedisJsonMark;
import dev.dunlin.formats.replication.ValkeyJsonRules;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.offheap.Entry;
import org.jspecify.annotations.Nullable;

/// Refuses a write of JSON that another server cannot follow, or has applied differently (ADR 80).
///
/// Thread: the node's loop.
public final class JsonWriteGuard {
    /// The beginning of the error for a write that has another result in Valkey.
    public static final String OF_VALKEY = "ERR the logged command ";

    /// The last view in which all members had JSON. It saves a pass over the members for each write.
    private @Nullable ClusterView checked;

    /// Call this before a JSON command changes anything.
    @SuppressWarnings("ReferenceEquality") // Views are immutable, and equals is slow.
    public void check(CommandContext ctx, Args args) {
        ClusterView view = viewToCheck(ctx);
        if (view != null && view != checked) {
            requireMembers(view);
            checked = view;
        }
        if (ctx.client().fromPrimary()
                && (ctx.client().replaysValkey() || ctx.services().followsValkeyJson())) {
            requireResultOfValkey(ctx, args);
        }
    }

    /// Call this before RESTORE stores a document.
    public static void checkRestore(CommandContext ctx) {
        ClusterView view = viewToCheck(ctx);
        if (view != null) {
            requireMembers(view);
        }
    }

    /// {@return null without a cluster, and for a write that this shard has accepted before}
    private static @Nullable ClusterView viewToCheck(CommandContext ctx) {
        ClusterMember cluster = ctx.services().cluster();
        return cluster == null
                        || ctx.services().isLoading()
                        || ctx.services().replication().isReplica()
                ? null
                : cluster.view();
    }

    private static void requireMembers(ClusterView view) {
        for (NodeView member : view.nodes().values()) {
            if (member.lacksJson()) {
                throw new CommandException(
                        RespError.of(
                                "ERR JSON writes are refused while node "
                                        + member.id().value()
                                        + " runs an earlier release; upgrade or remove it"));
            }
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
