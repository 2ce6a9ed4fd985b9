// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.feed.FeedMarks;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What a replica says about itself with REPLCONF before it asks for data.
///
/// Thread: the node's loop.
public final class ReplicaOptions {
    /// Capability that Dunlin nodes announce: they can read hashes whose fields expire. Redis never announces it, not
    /// even in versions that can.
    static final String FIELD_TIMES = "dunlin-field-times";

    /// Dunlin announces that it reads [DataFormat#REDIS_8_8]. Redis 8.8 announces nothing that 8.0 does not.
    static final String RDB_14 = "dunlin-rdb-14";

    /// Dunlin announces that it keeps the receipts of requests with ids.
    static final String RECEIPTS = "dunlin-receipts";

    /// Capability of Redis since 8.0, which tells its version.
    private static final String RDB_CHANNEL = "rdb-channel-repl";

    /// The option with which a replica in a cluster states its own node id, as in Valkey 9.
    static final String OWN_NODE_ID = "set-cluster-node-id";

    /// An option without effect. A replica learns from its refusal that the primary is no Dunlin node with JSON.
    static final String JSON = "dunlin-json";

    private static final int IP_CHARACTERS_MAX = 255;

    /// The first version of Valkey with hash fields that expire. Only Valkey and Dunlin tell their version.
    private static final int VALKEY_WITH_FIELD_TIMES = 9;

    private int listeningPort;
    private Optional<String> ipAddress = Optional.empty();
    private boolean eof;
    private boolean psync2;
    private boolean rdbOnly;
    private boolean dunlin;
    private boolean redisTypes;
    private boolean readsRdb14;
    private boolean keepsReceipts;
    private boolean follower;
    private int valkeyVersion;
    private boolean inCluster;
    private @Nullable ReplicaIdentity identity;
    private @Nullable NodeId nodeId;

    /// Processes `option value` pairs.
    ///
    /// @return the error for the replica, or empty for `+OK`
    public Optional<String> accept(List<String> pairs) {
        if (pairs.size() % 2 != 0) {
            return Optional.of("ERR syntax error");
        }
        for (int i = 0; i < pairs.size(); i += 2) {
            Optional<String> error = accept(pairs.get(i), pairs.get(i + 1));
            if (error.isPresent()) {
                return error;
            }
        }
        return Optional.empty();
    }

    private Optional<String> accept(String option, String value) {
        switch (option.toLowerCase(Locale.ROOT)) {
            case "listening-port" -> {
                return acceptPort(value);
            }
            case "ip-address" -> {
                if (value.length() > IP_CHARACTERS_MAX) {
                    return Optional.of(
                            "ERR REPLCONF ip-address provided by replica instance is too long: "
                                    + value.length()
                                    + " bytes");
                }
                ipAddress = value.isEmpty() ? Optional.empty() : Optional.of(value);
            }
            case "capa" -> {
                // Unknown capabilities are ignored, because we never use them.
                eof |= value.equalsIgnoreCase("eof");
                psync2 |= value.equalsIgnoreCase("psync2");
                dunlin |= value.equalsIgnoreCase(FIELD_TIMES);
                readsRdb14 |= value.equalsIgnoreCase(RDB_14);
                keepsReceipts |= value.equalsIgnoreCase(RECEIPTS);
                follower |= value.equalsIgnoreCase(FeedMarks.FOLLOWER);
                redisTypes |=
                        value.equalsIgnoreCase(FIELD_TIMES) || value.equalsIgnoreCase(RDB_CHANNEL);
            }
            case ReplicaIdentity.OPTION -> identity = ReplicaIdentity.parse(value);
            case OWN_NODE_ID -> {
                nodeId = NodeId.parse(value);
                if (nodeId == null) {
                    return Optional.of("ERR invalid node id");
                }
            }
            case "version" -> valkeyVersion = majorVersion(value);
            case JSON -> {}
            case "rdb-only" -> {
                return acceptRdbOnly(value);
            }
            case "rdb-filter-only" -> {
                // Only the empty filter is supported; Redis also has "functions".
                return value.isEmpty()
                        ? Optional.empty()
                        : Optional.of("ERR Unsupported rdb-filter-only option: " + value);
            }
            default -> {
                return Optional.of("ERR Unrecognized REPLCONF option: " + option);
            }
        }
        return Optional.empty();
    }

    private Optional<String> acceptPort(String value) {
        try {
            listeningPort = Integer.parseInt(value);
            return Optional.empty();
        } catch (NumberFormatException notAPort) {
            return Optional.of("ERR value is not an integer or out of range");
        }
    }

    private static int majorVersion(String version) {
        try {
            return Integer.parseInt(version.split("\\.", 2)[0]);
        } catch (NumberFormatException unknown) {
            return 0;
        }
    }

    private Optional<String> acceptRdbOnly(String value) {
        long number;
        try {
            number = Long.parseLong(value);
        } catch (NumberFormatException notANumber) {
            return Optional.of("ERR value is not an integer or out of range");
        }
        if (number != 0 && number != 1) {
            return Optional.of("ERR value is out of range, value must between 0 and 1");
        }
        rdbOnly = number == 1;
        return Optional.empty();
    }

    /// {@return the replica's port for clients, 0 if it gave none}
    public int listeningPort() {
        return listeningPort;
    }

    /// {@return the address under which the replica wants to be known, if it gave one}
    public Optional<String> ipAddress() {
        return ipAddress;
    }

    /// {@return whether it understands a data set that ends with a mark}
    public boolean eof() {
        return eof;
    }

    /// {@return whether it understands a replication id after `+CONTINUE`}
    public boolean psync2() {
        return psync2;
    }

    /// {@return the format with field TTLs that it says it reads, or else [DataFormat#COMMON]}
    public DataFormat format() {
        if (redisTypes) {
            return DataFormat.REDIS;
        }
        return valkeyVersion >= VALKEY_WITH_FIELD_TIMES ? DataFormat.VALKEY : DataFormat.COMMON;
    }

    /// {@return the format for a data set that has field TTLs, or empty when it must be refused}
    ///
    /// A tool such as `redis-cli --rdb` gets what a dump file would have. A server that names no format is refused, because Redis 7.0
    /// deletes its data before it finds that it cannot read ours, and Redis 7.4 looks the same.
    ///
    /// @param configured `rdb-format`
    /// @param assumesRedis `repl-assume-field-ttls`
    public Optional<DataFormat> formatForFieldTtls(DataFormat configured, boolean assumesRedis) {
        if (format() != DataFormat.COMMON) {
            return Optional.of(format());
        }
        if (!isServer() || configured == DataFormat.COMMON) {
            return Optional.of(configured);
        }
        return assumesRedis && valkeyVersion == 0
                ? Optional.of(DataFormat.REDIS)
                : Optional.empty();
    }

    /// {@return whether it may be sent [DataFormat#REDIS_8_8]} A tool gets what a dump file would have.
    ///
    /// @param configured `rdb-format`
    public boolean readsRedis88(DataFormat configured) {
        return readsRdb14 || !isServer() || isAssumedRedis88(configured);
    }

    /// {@return whether `rdb-format` says that it reads [DataFormat#REDIS_8_8], and it has not named another product}
    public boolean isAssumedRedis88(DataFormat configured) {
        return configured == DataFormat.REDIS_8_8 && valkeyVersion == 0 && !dunlin;
    }

    private boolean isServer() {
        return psync2 && !rdbOnly;
    }

    /// {@return whether it reads the change feed} Writes never wait for it, and it asks for snapshots separately.
    public boolean isFollower() {
        return follower;
    }

    /// {@return whether it is a server that does not keep receipts} Tools announce no port.
    public boolean losesReceipts() {
        return !keepsReceipts && isServer() && listeningPort != 0;
    }

    /// {@return whether it is a Dunlin node, of any release}
    public boolean isDunlin() {
        return dunlin;
    }

    /// {@return whether it is a server of Valkey 8 or later}
    public boolean isValkey() {
        return valkeyVersion > 0 && !dunlin && isServer();
    }

    /// The replica has named the node that it expects, as only a node of the cluster does.
    public void joinsCluster() {
        inCluster = true;
    }

    /// {@return whether it is a node of this cluster, which may be elected}
    public boolean isInCluster() {
        return inCluster;
    }

    /// {@return the node id that it has stated, or null}
    public @Nullable NodeId nodeId() {
        return identity != null ? identity.member().node() : nodeId;
    }

    /// {@return whether it may be a node of the cluster} Tools announce no port. In a cluster, Dunlin announces
    /// [#RDB_14] and also names its primary.
    public boolean mayBeMember() {
        return nodeId() != null || (listeningPort != 0 && isServer() && (inCluster || !readsRdb14));
    }

    /// {@return whether it cannot be in the in-sync set of a lossless shard, so that no commit waits for it}
    public boolean isOutsideShard() {
        return !inCluster && identity == null;
    }

    /// {@return who it is in lossless mode, as it has said last; or null}
    public @Nullable ReplicaIdentity identity() {
        return identity;
    }

    public void identity(ReplicaIdentity latest) {
        identity = latest;
    }

    /// {@return whether it only wants the data set, and no stream}
    public boolean rdbOnly() {
        return rdbOnly;
    }
}
