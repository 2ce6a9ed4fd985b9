// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.advice.Advice;
import java.util.Comparator;

/// A problem that a health check has found.
///
/// @param object what it is about: a node, slots, the cluster
/// @param seen the evidence, which may quote a node or a follower
public record Finding(Check check, Severity severity, String object, Advice seen, Remedy remedy) {
    /// The worst first, and among equally bad ones a cause before its symptoms.
    static final Comparator<Finding> ORDER =
            Comparator.comparing(Finding::severity)
                    .reversed()
                    .thenComparingInt(finding -> finding.check.rank());

    public Finding(Check check, Severity severity, String object, String evidence, Remedy remedy) {
        this(check, severity, object, Advice.of(evidence), remedy);
    }

    /// {@return what was seen, as plain text}
    public String evidence() {
        return seen.text();
    }

    /// How bad it is.
    public enum Severity {
        INFO,
        /// The cluster works, but is at risk if something else fails.
        WARN,
        /// Some data cannot be served, or the nodes contradict each other.
        ERROR
    }

    /// Every check there is; the names are stable.
    public enum Check {
        SLOTS_UNCOVERED,
        OWNER_CONFLICT,
        OPEN_SLOT,
        VIEWS_DIFFER,
        CLUSTER_DOWN,
        NODE_UNREACHABLE,
        NODE_LOADING,
        NODE_FAILED,
        BUS_LINK_REFUSED,
        NO_BUS_SECRET,
        REPLICA_LINK_DOWN,
        REPLICA_NOT_A_MEMBER,
        SHARD_WITHOUT_REPLICA,
        PRIMARY_WITHOUT_SLOTS,
        SHARED_HOST,
        SLOT_IMBALANCE,
        MIXED_VERSIONS,
        RELEASE_TOO_OLD,
        SHARD_STOPPED,
        IN_SYNC_SET_INCOMPLETE,
        MIXED_DURABILITY,
        MIXED_STRENGTHS,
        CONFIGURATION_DRIFT,
        CONFIGURATION_UNKNOWN,
        CONFIGURATION_OUTDATED,
        SHARED_ZONE,
        TTLS_HELD,
        FILES_DAMAGED,
        LOGGED_WRITES_FAILED,
        NO_AUTOMATIC_FAILOVER,
        VOTERS_DIFFER,
        DIRECTIVES_NOT_STORED,
        MAJORITY_LOST,
        SHARD_LOST,
        KEEPERS_LOST,
        SINGLE_POINT_OF_FAILURE,
        SLOTS_HELD,
        DATA_LOST,
        BACKUP_FAILED,
        BACKUP_OLD,
        WRITES_REFUSED,
        COMMITS_WAITING,
        COMMITS_SLOW,
        CONNECTIONS_REFUSED,
        MEMORY_NEAR_LIMIT,
        MAXMEMORY_TOO_HIGH,
        CLUSTER_DEMOTED,
        CLUSTER_FENCED,
        PARTNER_HAS_DATA,
        PARTNER_NOT_ASKED,
        PARTNER_UNREACHED,
        STANDBY_LAGGING,
        STANDBY_INCOMPLETE,
        ARCHIVE_LAGGING,
        SYNC_FAILED,
        WRITES_PAUSED,
        FAILOVER_AT_RISK,
        DISK_NEAR_LIMIT,
        MASTERAUTH_MISSING,
        MAJORITY_AT_RISK,
        DATA_SET_ASIDE,
        LOST_NODE_RETURNED,
        LOST_NODE_MISSING,
        FOLLOWER_FAILING,
        BOTH_ACTIVE,
        SOURCE_LACKS_WRITES,
        STANDBY_MISSING,
        ARCHIVE_EMPTY,
        ARCHIVE_DAMAGED,
        ARCHIVE_GAP,
        ARCHIVE_SHORT_OF_SPACE,
        ARCHIVE_ON_NODE_DISK,
        ARCHIVE_STORE_LIMITED,
        REHEARSAL_FAILED,
        NO_BACKUP,
        NO_REHEARSAL,
        REHEARSAL_OLD,
        CHECK_FAILED,
        ACL_DENIALS,
        ASYNC_NOT_CHOSEN,
        MIN_COPIES_LOWERED,
        NODE_WITHOUT_PASSWORD,
        REHEARSAL_PASSED;

        private int rank() {
            return switch (this) {
                case BUS_LINK_REFUSED, SHARD_LOST -> 0;
                case MAJORITY_LOST -> 1;
                case SHARD_STOPPED, KEEPERS_LOST, DATA_LOST -> 2;
                case CLUSTER_DOWN -> 4;
                default -> 3;
            };
        }
    }
}
