// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import dev.dunlin.node.command.DataSetText.Detail;
import dev.dunlin.node.persistence.snapshot.KeyspaceSnapshot;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.testkit.SnapshotFiles;
import dev.dunlin.testkit.Io;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// A snapshot that advances only when the series says so. Thus commands run between any two slices, which is rare
/// with BGSAVE of so little data.
final class SlicedSnapshot {
    private static final int SLICE_BYTES = 4096;

    private final Server primary;
    private final long cutMs;
    private final Map<String, String> atCut;
    private final KeyspaceSnapshot snapshot;
    private final ByteArrayOutputStream file = new ByteArrayOutputStream();

    SlicedSnapshot(Server primary) {
        this.primary = primary;
        cutMs = primary.clockMs.get();
        atCut = Contents.of(primary, Detail.EXACT);
        snapshot =
                primary.onLoop(ctx ->
                        KeyspaceSnapshot.begin(
                                ctx.keyspace(),
                                SnapshotFiles.form(DataFormat.REDIS_8_8),
                                cutMs,
                                () -> {}));
    }

    /// {@return whether nothing is left to write}
    boolean advance(int slices) {
        return primary.onLoop(_ -> {
            for (int i = 0; i < slices; i++) {
                ByteBuf slice = snapshot.next(SLICE_BYTES);
                if (slice == null) {
                    return true;
                }
                file.writeBytes(ByteBufUtil.getBytes(slice));
                slice.release();
            }
            return snapshot.ended();
        });
    }

    /// Writes the rest, and compares what the spare node loads with the data at the cut.
    void finish(Server spare) {
        advance(Integer.MAX_VALUE);
        String failure =
                primary.onLoop(_ -> {
                    snapshot.close();
                    while (snapshot.needsSweep()) {
                        snapshot.sweep();
                    }
                    return Objects.toString(snapshot.failure(), "");
                });
        if (failure.equals("the data set was emptied")) {
            return;
        }
        Violation.Kind.SNAPSHOT.unless(failure.isEmpty(), () -> failure);
        Io.run(() -> Files.write(spare.directory.resolve("dump.rdb"), file.toByteArray()));
        long nowMs = spare.clockMs.getAndSet(cutMs);
        Violation.Kind.SNAPSHOT.unlessOk(spare.admin.call(List.of("DEBUG", "RELOAD", "NOSAVE")));
        Map<String, String> loaded = Contents.of(spare, Detail.EXACT);
        if (nowMs > cutMs) {
            // A snapshot does not keep the idempotent ids that expire meanwhile.
            for (Map<String, String> lines : List.of(loaded, atCut)) {
                lines.replaceAll((_, line) -> Contents.withoutCounts(line, "[pi]ids-tracked"));
            }
        }
        Violation.Kind.SNAPSHOT.unlessEqual(loaded, atCut);
        spare.clockMs.set(nowMs);
    }
}
