// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.testkit;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.Ids;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigurationStamp;
import dev.dunlin.clusterbus.model.Bytes;
import dev.dunlin.clusterbus.model.ClientEndpoints;
import dev.dunlin.clusterbus.model.ClientEndpoints.PortPair;
import dev.dunlin.clusterbus.model.ExternalAddress;
import dev.dunlin.clusterbus.model.IdentityRecord;
import dev.dunlin.clusterbus.model.KeptRecord;
import dev.dunlin.clusterbus.model.Lineage;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.ReplicaOffer;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.model.SlotTransfer;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.Fail;
import dev.dunlin.clusterbus.wire.FailoverAuthAck;
import dev.dunlin.clusterbus.wire.FailoverAuthRequest;
import dev.dunlin.clusterbus.wire.Gossip;
import dev.dunlin.clusterbus.wire.GossipEntry;
import dev.dunlin.clusterbus.wire.KeeperMessage;
import dev.dunlin.clusterbus.wire.LightPublish;
import dev.dunlin.clusterbus.wire.Meet;
import dev.dunlin.clusterbus.wire.MessageFlags;
import dev.dunlin.clusterbus.wire.MfStart;
import dev.dunlin.clusterbus.wire.Ping;
import dev.dunlin.clusterbus.wire.Pong;
import dev.dunlin.clusterbus.wire.Publish;
import dev.dunlin.clusterbus.wire.PublishBody;
import dev.dunlin.clusterbus.wire.PublishShard;
import dev.dunlin.clusterbus.wire.Unknown;
import dev.dunlin.clusterbus.wire.Update;
import dev.dunlin.clusterbus.wire.ext.ClusterSummaryExt;
import dev.dunlin.clusterbus.wire.ext.ConfigurationExt;
import dev.dunlin.clusterbus.wire.ext.EndpointsExt;
import dev.dunlin.clusterbus.wire.ext.ForgottenNodeExt;
import dev.dunlin.clusterbus.wire.ext.HostnameExt;
import dev.dunlin.clusterbus.wire.ext.HumanNodenameExt;
import dev.dunlin.clusterbus.wire.ext.IdentityExt;
import dev.dunlin.clusterbus.wire.ext.LineageExt;
import dev.dunlin.clusterbus.wire.ext.LocationExt;
import dev.dunlin.clusterbus.wire.ext.PingExtension;
import dev.dunlin.clusterbus.wire.ext.ShardIdExt;
import dev.dunlin.clusterbus.wire.ext.SizeExt;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Valid messages of every kind, drawn from a generator.
public final class RandomMessages {
    private RandomMessages() {}

    public static BusMessage message(RandomGenerator random) {
        return switch (random.nextInt(13)) {
            case 0 -> ping(random);
            case 1 -> new Pong(headerFor(random), gossip(random));
            case 2 -> new Meet(headerFor(random), gossip(random));
            case 3 -> new Fail(header(random), NodeId.random(random));
            case 4 -> new Publish(header(random), body(random));
            case 5 -> new PublishShard(header(random), body(random));
            case 6 -> new FailoverAuthRequest(header(random));
            case 7 -> new FailoverAuthAck(header(random));
            case 8 ->
                    new Update(
                            header(random),
                            NodeId.random(random),
                            random.nextLong(Long.MAX_VALUE),
                            slots(random));
            case 9 -> new MfStart(header(random));
            case 10 -> new LightPublish(random.nextBoolean(), body(random));
            case 11 ->
                    new KeeperMessage(
                            header(random),
                            List.of(KeeperMessage.Kind.values()).get(random.nextInt(3)),
                            keptRecord(random),
                            random.nextLong());
            default -> new Unknown(header(random), 11 + random.nextInt(100));
        };
    }

    public static KeptRecord keptRecord(RandomGenerator random) {
        ShardId shard = ShardId.random(random);
        List<NodeId> nodes = Stream.generate(() -> NodeId.random(random)).limit(4).toList();
        var transfer =
                new SlotTransfer(
                        List.of(SlotTransfer.Stage.values()).get(random.nextInt(3)),
                        random.nextInt(99),
                        ShardId.random(random),
                        slots(random),
                        random.nextInt(99));
        var record =
                new ShardRecord(
                        shard,
                        random.nextInt(99),
                        random.nextInt(99),
                        random.nextBoolean(),
                        nodes.getFirst(),
                        nodes.stream()
                                .limit(random.nextInt(4))
                                .map(node -> new Member(node, random.nextLong(Long.MAX_VALUE)))
                                .toList(),
                        1 + random.nextInt(3),
                        nodes.subList(0, 3),
                        random.nextBoolean() ? List.of() : nodes.subList(1, 4),
                        slots(random),
                        Collections.nCopies(random.nextInt(3), transfer),
                        random.nextInt(3));
        return new KeptRecord(
                shard,
                random.nextInt(99),
                random.nextInt(5) == 0 ? null : record,
                random.nextBoolean());
    }

    public static Ping ping(RandomGenerator random) {
        return new Ping(headerFor(random), gossip(random));
    }

    private static Gossip gossip(RandomGenerator random) {
        var entries = new ArrayList<GossipEntry>();
        for (int i = random.nextInt(6); i > 0; i--) {
            entries.add(entry(random));
        }
        var extensions = new ArrayList<PingExtension>();
        for (int i = random.nextInt(5); i > 0; i--) {
            extensions.add(extension(random));
        }
        return new Gossip(entries, extensions);
    }

    private static GossipEntry entry(RandomGenerator random) {
        return new GossipEntry(
                NodeId.random(random),
                random.nextLong(1L << 32),
                random.nextLong(1L << 32),
                ip(random),
                port(random),
                port(random),
                port(random),
                NodeFlags.of(random.nextInt(1 << 16)));
    }

    private static ClientEndpoints endpoints(RandomGenerator random) {
        ReplicaOffer offer =
                random.nextBoolean()
                        ? null
                        : new ReplicaOffer(
                                ports(random), random.nextInt(1000), random.nextBoolean());
        return new ClientEndpoints(
                ports(random),
                ports(random),
                offer,
                offer == null || random.nextBoolean() ? PortPair.NONE : ports(random),
                ExternalAddress.of("a".repeat(random.nextInt(256)), port(random)),
                new UUID(random.nextLong(), random.nextLong()));
    }

    private static PortPair ports(RandomGenerator random) {
        return new PortPair(port(random), port(random));
    }

    public static Lineage lineage(RandomGenerator random) {
        return new Lineage(
                Stream.generate(() -> NodeId.random(random).value())
                        .limit(random.nextInt(1, Lineage.FORKS_MAX + 1))
                        .map(id -> new LogPosition(id, random.nextLong(Long.MAX_VALUE)))
                        .toList());
    }

    private static PingExtension extension(RandomGenerator random) {
        return switch (random.nextInt(11)) {
            case 0 -> new HostnameExt("a".repeat(1 + random.nextInt(255)));
            case 1 -> new HumanNodenameExt("rack/" + random.nextInt(1_000_000));
            case 2 -> new ForgottenNodeExt(NodeId.random(random), random.nextLong(1_000_000));
            case 3 -> new LocationExt(new Location(random.nextInt(), random.nextInt()));
            case 4 -> new EndpointsExt(endpoints(random));
            case 5 ->
                    new ConfigurationExt(
                            new ConfigurationStamp(random.nextLong(), random.nextInt()));
            case 6 -> new IdentityExt(random.nextBoolean() ? null : identity(random));
            case 7 -> new SizeExt(random.nextLong());
            case 8 ->
                    new ClusterSummaryExt(
                            identity(random),
                            slots(random),
                            Stream.generate(() -> NodeId.random(random))
                                    .limit(random.nextInt(ClusterSummaryExt.MEMBERS_MAX + 1))
                                    .toList());
            case 9 -> new LineageExt(lineage(random));
            default -> new ShardIdExt(ShardId.random(random));
        };
    }

    public static IdentityRecord identity(RandomGenerator random) {
        return new IdentityRecord(
                new ClusterIdentity(Ids.random(random), "n".repeat(random.nextInt(64))),
                random.nextLong(1L << 50),
                random.nextLong(1L << 50));
    }

    /// A header as a sender of extensions writes it.
    private static BusHeader headerFor(RandomGenerator random) {
        return header(random).withMessageFlags(MessageFlags.EXT_DATA);
    }

    public static BusHeader header(RandomGenerator random) {
        return new BusHeader(
                NodeId.random(random),
                random.nextLong(Long.MAX_VALUE),
                random.nextLong(Long.MAX_VALUE),
                random.nextLong(Long.MAX_VALUE),
                slots(random),
                random.nextBoolean() ? null : NodeId.random(random),
                ip(random),
                port(random),
                port(random),
                port(random),
                NodeFlags.of(random.nextInt(1 << 16)),
                random.nextBoolean(),
                new MessageFlags(random.nextInt(8)));
    }

    private static PublishBody body(RandomGenerator random) {
        return new PublishBody(bytes(random, 40), bytes(random, 5_000));
    }

    private static Bytes bytes(RandomGenerator random, int max) {
        var bytes = new byte[random.nextInt(max)];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    public static SlotSet slots(RandomGenerator random) {
        var builder = SlotSet.builder();
        for (int i = random.nextInt(20); i > 0; i--) {
            builder.add(random.nextInt(Slot.COUNT));
        }
        return builder.build();
    }

    private static String ip(RandomGenerator random) {
        return switch (random.nextInt(3)) {
            case 0 -> "";
            case 1 -> "10.0.0." + random.nextInt(256);
            default -> "2001:db8:ffff:ffff:ffff:ffff:255.255.255.255"; // 44 characters
        };
    }

    private static int port(RandomGenerator random) {
        return random.nextInt(1 << 16);
    }
}
