// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.store.Store;
import dev.dunlin.backup.store.StoreProbe;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.service.Problem;
import java.io.IOException;

/// Tells the operator what the store of an archive lacks, and what that costs.
///
/// Thread: any.
final class StoreLimits {
    private static final String CONDITIONS = "conditions";
    private static final String DELETES = "deletes";

    private StoreLimits() {}

    static StoreProbe probe(Store store, Notices notices) throws IOException {
        StoreProbe probe = StoreProbe.run(store, LogNames.ROOT);
        if (probe.conditions() == StoreProbe.Conditions.ENFORCED) {
            notices.clear(CONDITIONS);
        } else {
            notices.raise(
                    CONDITIONS,
                    Problem.Kind.LIMIT,
                    "the store "
                            + (probe.conditions() == StoreProbe.Conditions.IGNORED
                                    ? "ignores"
                                    : "refuses")
                            + " conditional writes, so each segment is uploaded twice,"
                            + " with four requests instead of one",
                    "accept that cost, or use a store with If-None-Match or hard links");
        }
        BackupException failure = probe.deleteFailure();
        if (failure == null) {
            notices.clear(DELETES);
        } else {
            notices.raise(
                    DELETES,
                    Problem.Kind.LIMIT,
                    "the store does not delete, so the archive grows without limit: "
                            + failure.getMessage(),
                    Advice.of(failure.advice(), "; or let a lifecycle rule expire old objects"));
        }
        return probe;
    }
}
