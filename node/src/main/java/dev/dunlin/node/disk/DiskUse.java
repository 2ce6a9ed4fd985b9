// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.disk;

/// What disk space is needed for. This decides how much of the reserve it may take; see [DiskRules].
public enum DiskUse {
    /// The log of lagging replicas, a data set that waits to be sent, and a copy that an operator has asked for. They may still exist when
    /// the next rewrite begins.
    OPTIONAL,
    /// The old values of a snapshot. Only one snapshot runs at a time, so they are freed before the next rewrite begins. A rewrite needs
    /// them itself, and must not fail because of the space that is reserved for it.
    OLD_VALUES,
    /// A copy that a recovery, a reset or a full sync waits for.
    RECOVERY
}
