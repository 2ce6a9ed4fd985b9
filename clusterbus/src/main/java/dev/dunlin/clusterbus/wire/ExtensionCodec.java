// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire;

import static dev.dunlin.clusterbus.wire.FrameLayout.EXTENSION_ALIGNMENT;
import static dev.dunlin.clusterbus.wire.FrameLayout.EXTENSION_HEADER_BYTES;
import static dev.dunlin.clusterbus.wire.FrameLayout.EXTENSION_LENGTH_AT;
import static dev.dunlin.clusterbus.wire.FrameLayout.EXTENSION_TYPE_AT;
import static dev.dunlin.clusterbus.wire.FrameLayout.ID_BYTES;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigurationStamp;
import dev.dunlin.clusterbus.model.ClientEndpoints;
import dev.dunlin.clusterbus.model.ClientEndpoints.PortPair;
import dev.dunlin.clusterbus.model.ExternalAddress;
import dev.dunlin.clusterbus.model.IdentityRecord;
import dev.dunlin.clusterbus.model.InternalSecret;
import dev.dunlin.clusterbus.model.Lineage;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.ReplicaOffer;
import dev.dunlin.clusterbus.wire.ext.ClusterSummaryExt;
import dev.dunlin.clusterbus.wire.ext.ConfigurationExt;
import dev.dunlin.clusterbus.wire.ext.EndpointsExt;
import dev.dunlin.clusterbus.wire.ext.ForgottenNodeExt;
import dev.dunlin.clusterbus.wire.ext.HistoryExt;
import dev.dunlin.clusterbus.wire.ext.HostnameExt;
import dev.dunlin.clusterbus.wire.ext.HumanNodenameExt;
import dev.dunlin.clusterbus.wire.ext.IdentityExt;
import dev.dunlin.clusterbus.wire.ext.InternalSecretExt;
import dev.dunlin.clusterbus.wire.ext.LineageExt;
import dev.dunlin.clusterbus.wire.ext.LocationExt;
import dev.dunlin.clusterbus.wire.ext.PingExtension;
import dev.dunlin.clusterbus.wire.ext.ShardIdExt;
import dev.dunlin.clusterbus.wire.ext.SizeExt;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Ping extensions: `| length 4 | type 2 | zero 2 | payload, zero padded to 8 |`, where the length
/// counts all of it.
final class ExtensionCodec {
    private static final int HOSTNAME = 0;
    private static final int HUMAN_NODENAME = 1;
    private static final int FORGOTTEN_NODE = 2;
    private static final int SHARD_ID = 3;

    /// Valkey uses the same number for an IP address, which never has the form of a secret.
    private static final int INTERNAL_SECRET = 4;

    /// Dunlin's own, far from the types of Redis and Valkey.
    private static final int HISTORY = 0xd001;

    private static final int LOCATION = 0xd002;
    private static final int ENDPOINTS = 0xd003;
    private static final int CONFIGURATION = 0xd004;
    private static final int IDENTITY = 0xd005;
    private static final int SIZE = 0xd006;
    private static final int CLUSTER_SUMMARY = 0xd007;
    private static final int LINEAGE = 0xd008;

    /// A replication id and an offset.
    private static final int FORK_BYTES = ID_BYTES + Long.BYTES;

    /// Five ports and the relay key. The external host follows as text.
    private static final int ENDPOINTS_FIXED_BYTES = 5 * Short.BYTES + 2 * Long.BYTES;

    /// Two ports, the priority and a flag. They follow the external host, and take more bytes than
    /// any padding.
    private static final int OFFER_BYTES = 2 * Short.BYTES + Integer.BYTES + 1;

    /// The standalone ports follow the offer. Without them, the padding is shorter, or reads as two ports of 0.
    private static final int STANDALONE_BYTES = 2 * Short.BYTES;

    private static final int LOCATION_BYTES = EXTENSION_HEADER_BYTES + 2 * Integer.BYTES;
    private static final int HISTORY_BYTES = EXTENSION_HEADER_BYTES + 2 * Long.BYTES;

    private static final int FORGOTTEN_NODE_BYTES = EXTENSION_HEADER_BYTES + ID_BYTES + Long.BYTES;
    private static final int SHARD_ID_BYTES = EXTENSION_HEADER_BYTES + ID_BYTES;

    /// A node is forgotten for a year at most; the cap keeps sums of times from overflowing.
    private static final long TTL_SECONDS_MAX = 365L * 24 * 60 * 60;

    private ExtensionCodec() {}

    static void write(ByteBuf out, PingExtension extension) {
        int start = out.writerIndex();
        out.writeInt(0);
        switch (extension) {
            case HostnameExt(String hostname) -> writeText(out, HOSTNAME, hostname);
            case HumanNodenameExt(String nodename) -> writeText(out, HUMAN_NODENAME, nodename);
            case ForgottenNodeExt(NodeId node, long ttlSeconds) -> {
                writeType(out, FORGOTTEN_NODE);
                Fields.writeId(out, node);
                out.writeLong(ttlSeconds);
            }
            case ShardIdExt(ShardId shardId) -> {
                writeType(out, SHARD_ID);
                out.writeBytes(shardId.toBytes());
            }
            case InternalSecretExt(InternalSecret secret) -> {
                writeType(out, INTERNAL_SECRET);
                out.writeBytes(secret.value().getBytes(ISO_8859_1));
            }
            case HistoryExt(long epoch, boolean linkUp) -> {
                writeType(out, HISTORY);
                out.writeLong(epoch);
                out.writeBoolean(linkUp);
            }
            case EndpointsExt(ClientEndpoints endpoints) -> writeEndpoints(out, endpoints);
            case ConfigurationExt(ConfigurationStamp(long version, int checksum)) -> {
                writeType(out, CONFIGURATION);
                out.writeLong(version);
                out.writeInt(checksum);
            }
            case IdentityExt(IdentityRecord record) ->
                    writeText(out, IDENTITY, record == null ? "" : record.text());
            case ClusterSummaryExt summary -> writeSummary(out, summary);
            case LineageExt(Lineage lineage) -> {
                writeType(out, LINEAGE);
                for (LogPosition fork : lineage.forks()) {
                    out.writeBytes(fork.history().getBytes(ISO_8859_1)).writeLong(fork.offset());
                }
            }
            case SizeExt(long keys) -> {
                writeType(out, SIZE);
                out.writeLong(keys);
            }
            case LocationExt(Location(int zone, int machine)) -> {
                writeType(out, LOCATION);
                out.writeInt(zone);
                out.writeInt(machine);
            }
        }
        out.writeZero(-(out.writerIndex() - start) & (EXTENSION_ALIGNMENT - 1));
        out.setInt(start + EXTENSION_LENGTH_AT, out.writerIndex() - start);
    }

    private static void writeType(ByteBuf out, int type) {
        out.writeShort(type);
        out.writeShort(0);
    }

    private static void writeText(ByteBuf out, int type, String text) {
        writeType(out, type);
        out.writeBytes(text.getBytes(ISO_8859_1));
        out.writeByte(0);
    }

    /// Reads `count` extensions that must fill the bytes from `start` to `end` exactly. {@return
    /// how many extensions of a known type were left out because their content is not valid}
    static int read(ByteBuf frame, int start, int end, int count, List<PingExtension> extensions)
            throws Malformed {
        int at = start;
        int ignored = 0;
        for (int i = 0; i < count; i++) {
            int room = end - at;
            if (room < EXTENSION_HEADER_BYTES) {
                throw new Malformed(DecodeFailure.BAD_EXTENSION);
            }
            long length = frame.getUnsignedInt(at + EXTENSION_LENGTH_AT);
            if (length < EXTENSION_HEADER_BYTES
                    || length > room
                    || length % EXTENSION_ALIGNMENT != 0) {
                throw new Malformed(DecodeFailure.BAD_EXTENSION);
            }
            int type = frame.getUnsignedShort(at + EXTENSION_TYPE_AT);
            if (type <= SHARD_ID || (type >= HISTORY && type <= LINEAGE)) {
                PingExtension extension = readKnown(frame, at, (int) length, type);
                if (extension == null) {
                    ignored++;
                } else {
                    extensions.add(extension);
                }
            } else if (type == INTERNAL_SECRET
                    && length == EXTENSION_HEADER_BYTES + InternalSecret.BYTES) {
                InternalSecret secret =
                        InternalSecret.parse(
                                Fields.text(
                                        frame, at + EXTENSION_HEADER_BYTES, InternalSecret.BYTES));
                if (secret != null) {
                    extensions.add(new InternalSecretExt(secret));
                }
            }
            at += (int) length;
        }
        if (at != end) {
            throw new Malformed(DecodeFailure.WRONG_LENGTH);
        }
        return ignored;
    }

    private static @Nullable PingExtension readKnown(ByteBuf frame, int at, int length, int type) {
        int payload = at + EXTENSION_HEADER_BYTES;
        int payloadBytes = length - EXTENSION_HEADER_BYTES;
        return switch (type) {
            case HOSTNAME -> hostname(Fields.paddedText(frame, payload, payloadBytes));
            case HUMAN_NODENAME -> humanNodename(Fields.paddedText(frame, payload, payloadBytes));
            case FORGOTTEN_NODE ->
                    length == FORGOTTEN_NODE_BYTES ? forgottenNode(frame, payload) : null;
            case HISTORY ->
                    length >= HISTORY_BYTES
                            ? new HistoryExt(
                                    frame.getLong(payload), frame.getBoolean(payload + Long.BYTES))
                            : null;
            case ENDPOINTS ->
                    payloadBytes > ENDPOINTS_FIXED_BYTES
                            ? endpoints(frame.slice(payload, payloadBytes))
                            : null;
            case SIZE -> payloadBytes >= Long.BYTES ? new SizeExt(frame.getLong(payload)) : null;
            case LOCATION -> length >= LOCATION_BYTES ? location(frame, payload) : null;
            case CONFIGURATION ->
                    payloadBytes >= Long.BYTES + Integer.BYTES
                            ? new ConfigurationExt(
                                    new ConfigurationStamp(
                                            frame.getLong(payload),
                                            frame.getInt(payload + Long.BYTES)))
                            : null;
            case LINEAGE -> lineage(frame.slice(payload, payloadBytes));
            case IDENTITY -> identity(Fields.paddedText(frame, payload, payloadBytes));
            case CLUSTER_SUMMARY -> summary(frame.slice(payload, payloadBytes));
            default -> length == SHARD_ID_BYTES ? shardId(frame, payload) : null;
        };
    }

    private static @Nullable PingExtension hostname(String text) {
        return NodeAddress.validHostname(text) ? new HostnameExt(text) : null;
    }

    private static @Nullable PingExtension humanNodename(String text) {
        return NodeAddress.validHumanNodename(text) ? new HumanNodenameExt(text) : null;
    }

    private static @Nullable PingExtension identity(String text) {
        IdentityRecord record = IdentityRecord.parse(text);
        return record != null || text.isEmpty() ? new IdentityExt(record) : null;
    }

    /// `| slots 2048 | count 1 | count node ids | identity as text |`
    private static void writeSummary(ByteBuf out, ClusterSummaryExt summary) {
        writeType(out, CLUSTER_SUMMARY);
        out.writeBytes(summary.slots().toBytes()).writeByte(summary.members().size());
        summary.members().forEach(member -> Fields.writeId(out, member));
        out.writeBytes(summary.record().text().getBytes(ISO_8859_1)).writeByte(0);
    }

    private static @Nullable PingExtension summary(ByteBuf in) {
        int membersAt = SlotSet.BYTES + 1;
        if (in.readableBytes() < membersAt) {
            return null;
        }
        int textAt = membersAt + in.getUnsignedByte(SlotSet.BYTES) * ID_BYTES;
        if (in.readableBytes() <= textAt) {
            return null;
        }
        List<NodeId> members = new ArrayList<>();
        for (int at = membersAt; at < textAt; at += ID_BYTES) {
            NodeId member = NodeId.parse(Fields.text(in, at, ID_BYTES));
            if (member == null) {
                return null;
            }
            members.add(member);
        }
        var record =
                IdentityRecord.parse(Fields.paddedText(in, textAt, in.readableBytes() - textAt));
        return record == null ? null : new ClusterSummaryExt(record, Fields.slots(in, 0), members);
    }

    private static @Nullable PingExtension lineage(ByteBuf in) {
        if (in.readableBytes() % FORK_BYTES != 0
                || in.readableBytes() > Lineage.FORKS_MAX * FORK_BYTES) {
            return null;
        }
        List<LogPosition> forks = new ArrayList<>();
        for (int at = 0; at < in.readableBytes(); at += FORK_BYTES) {
            // A replication id has the form of a node id.
            NodeId history = NodeId.parse(Fields.text(in, at, ID_BYTES));
            long offset = in.getLong(at + ID_BYTES);
            if (history == null || offset < 0) {
                return null;
            }
            forks.add(new LogPosition(history.value(), offset));
        }
        return new LineageExt(new Lineage(forks));
    }

    private static @Nullable PingExtension forgottenNode(ByteBuf frame, int payload) {
        NodeId node = NodeId.parse(Fields.text(frame, payload, ID_BYTES));
        return node == null
                ? null
                : new ForgottenNodeExt(node, ttlSeconds(frame.getLong(payload + ID_BYTES)));
    }

    private static @Nullable PingExtension shardId(ByteBuf frame, int payload) {
        ShardId shardId = ShardId.parse(Fields.text(frame, payload, ID_BYTES));
        return shardId == null ? null : new ShardIdExt(shardId);
    }

    private static PingExtension location(ByteBuf frame, int payload) {
        return new LocationExt(
                new Location(frame.getInt(payload), frame.getInt(payload + Integer.BYTES)));
    }

    private static void writeEndpoints(ByteBuf out, ClientEndpoints endpoints) {
        ExternalAddress external = endpoints.external();
        writeType(out, ENDPOINTS);
        out.writeShort(endpoints.primary().plain()).writeShort(endpoints.primary().tls());
        out.writeShort(endpoints.sentinel().plain()).writeShort(endpoints.sentinel().tls());
        out.writeLong(endpoints.relayKey().getMostSignificantBits());
        out.writeLong(endpoints.relayKey().getLeastSignificantBits());
        out.writeShort(external == null ? 0 : external.port());
        out.writeCharSequence(external == null ? "" : external.host(), ISO_8859_1);
        out.writeByte(0);
        ReplicaOffer offer = endpoints.offer();
        if (offer != null) {
            out.writeShort(offer.ports().plain()).writeShort(offer.ports().tls());
            out.writeInt(offer.priority()).writeBoolean(offer.listed());
            PortPair standalone = endpoints.standalone();
            if (standalone.isOpen()) {
                out.writeShort(standalone.plain()).writeShort(standalone.tls());
            }
        }
    }

    private static PingExtension endpoints(ByteBuf in) {
        var primary = new PortPair(in.readUnsignedShort(), in.readUnsignedShort());
        var sentinel = new PortPair(in.readUnsignedShort(), in.readUnsignedShort());
        var relayKey = new UUID(in.readLong(), in.readLong());
        int port = in.readUnsignedShort();
        String host = Fields.paddedText(in, in.readerIndex(), in.readableBytes());
        in.skipBytes(Math.min(host.length() + 1, in.readableBytes()));
        ReplicaOffer offer =
                in.readableBytes() < OFFER_BYTES
                        ? null
                        : new ReplicaOffer(
                                new PortPair(in.readUnsignedShort(), in.readUnsignedShort()),
                                in.readInt() & Integer.MAX_VALUE,
                                in.readBoolean());
        PortPair standalone =
                offer == null || in.readableBytes() < STANDALONE_BYTES
                        ? PortPair.NONE
                        : new PortPair(in.readUnsignedShort(), in.readUnsignedShort());
        return new EndpointsExt(
                new ClientEndpoints(
                        primary,
                        sentinel,
                        offer,
                        standalone,
                        ExternalAddress.of(host, port),
                        relayKey));
    }

    private static long ttlSeconds(long unsigned) {
        return unsigned < 0 ? TTL_SECONDS_MAX : Math.min(unsigned, TTL_SECONDS_MAX);
    }
}
