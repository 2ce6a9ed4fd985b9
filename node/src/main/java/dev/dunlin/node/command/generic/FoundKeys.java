// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.support.ScanOptions;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.offheap.Entry;
import java.util.Arrays;
import java.util.function.IntConsumer;

/// Collects entries, because nothing may be changed while a table is being visited.
final class FoundKeys implements IntConsumer {
    private int[] refs = new int[16];
    private int count;

    @Override
    public void accept(int ref) {
        if (count == refs.length) {
            HeapRoom.require(2L * count * Integer.BYTES);
            refs = Arrays.copyOf(refs, count * 2);
        }
        refs[count++] = ref;
    }

    int count() {
        return count;
    }

    /// Removes what the options do not accept, and what has expired.
    void keep(CommandContext ctx, ScanOptions options) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            int ref = refs[i];
            if (options.accepts(ctx.entry(ref))
                    && ctx.finder().unlessExpired(ref) != CommandContext.MISSING) {
                refs[kept++] = ref;
            }
        }
        count = kept;
    }

    /// Writes the keys as an array.
    void write(CommandContext ctx, ReplyWriter reply) {
        reply.array(count);
        for (int i = 0; i < count; i++) {
            long entry = ctx.entry(refs[i]);
            reply.bulk(Entry.key(entry), Entry.keyBytes(entry));
        }
    }
}
