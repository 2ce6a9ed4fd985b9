// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.persistence.snapshot.KeyspaceSnapshot;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.testkit.SnapshotFiles;
import dev.dunlin.store.keyspace.Defragmenter;
import org.junit.jupiter.api.Test;

class SnapshotDefragTest {

    @Test
    void givenALongStringThatIsBeingSaved_whenItIsMoved_thenTheSnapshotReadsNoFreedMemory() {
        try (var node = new CommandHarness(false)) {
            node.call(node.client(), "SETRANGE", "long", "9000000", "end");
            try (var snapshot =
                    KeyspaceSnapshot.begin(
                            node.keyspace, SnapshotFiles.form(DataFormat.REDIS), 0, () -> {})) {
                requireNonNull(snapshot.next(1 << 16)).release();
                var defragmenter = new Defragmenter(node.keyspace);
                defragmenter.begin();
                defragmenter.step(Integer.MAX_VALUE);
                assertThat(defragmenter.keyHits()).isOne();

                while (!snapshot.ended()) {
                    requireNonNull(snapshot.next(1 << 16)).release();
                }
                assertThat(snapshot.failure()).isNull();
            }
        }
    }
}
