// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import dev.dunlin.base.UserData;
import dev.dunlin.formats.rdb.Repair;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the values that a node has repaired.
///
/// Thread: any.
public final class RepairLog {
    private static final Logger LOG = LoggerFactory.getLogger(RepairLog.class);

    private RepairLog() {}

    public static void report(Repair repair) {
        LOG.warn("repaired a value: {}", UserData.withoutKey(repair.message()));
    }
}
