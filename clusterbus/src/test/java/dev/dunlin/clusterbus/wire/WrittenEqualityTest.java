// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigurationStamp;
import dev.dunlin.clusterbus.engine.LinkId;
import dev.dunlin.clusterbus.model.ClientEndpoints;
import dev.dunlin.clusterbus.model.ClientEndpoints.PortPair;
import dev.dunlin.clusterbus.model.ExternalAddress;
import dev.dunlin.clusterbus.model.Lineage;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.ReplicaOffer;
import dev.dunlin.clusterbus.model.WriteLeaseView;
import dev.dunlin.clusterbus.testkit.RandomMessages;
import dev.dunlin.clusterbus.wire.ext.ConfigurationExt;
import dev.dunlin.clusterbus.wire.ext.EndpointsExt;
import dev.dunlin.clusterbus.wire.ext.HistoryExt;
import dev.dunlin.clusterbus.wire.ext.HostnameExt;
import dev.dunlin.clusterbus.wire.ext.IdentityExt;
import dev.dunlin.clusterbus.wire.ext.LineageExt;
import dev.dunlin.clusterbus.wire.ext.LocationExt;
import dev.dunlin.clusterbus.wire.ext.ShardIdExt;
import dev.dunlin.clusterbus.wire.ext.SizeExt;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// A comparison that is written by hand must not miss a component, or a short heartbeat would hide its change.
class WrittenEqualityTest {
    /// The two records of a pair differ in every component.
    static Stream<Arguments> pairs() {
        var shard = new ShardId("a".repeat(40));
        var otherShard = new ShardId("b".repeat(40));
        var stamp = new ConfigurationStamp(1, 1);
        var place = new Location(1, 1);
        return Stream.of(
                arguments(WriteLeaseView.NONE, WriteLeaseView.UNLIMITED),
                arguments(LinkId.inbound(1), LinkId.outbound(2)),
                arguments(shard, otherShard),
                arguments(ConfigurationStamp.EMPTY, stamp),
                arguments(Location.UNKNOWN, place),
                arguments(ClientEndpoints.NONE, endpoints(1, 0)),
                arguments(ClientEndpoints.NONE, endpoints(0, 1)),
                arguments(new ShardIdExt(shard), new ShardIdExt(otherShard)),
                arguments(lineage("a", 1), lineage("a", 2)),
                arguments(lineage("a", 1), lineage("b", 1)),
                arguments(new LineageExt(Lineage.NONE), new LineageExt(lineage("a", 1))),
                arguments(new SizeExt(1), new SizeExt(2)),
                arguments(
                        new ConfigurationExt(ConfigurationStamp.EMPTY),
                        new ConfigurationExt(stamp)),
                arguments(new HistoryExt(1, true), new HistoryExt(2, false)),
                arguments(new HostnameExt("a"), new HostnameExt("b")),
                arguments(new LocationExt(Location.UNKNOWN), new LocationExt(place)),
                arguments(
                        new EndpointsExt(ClientEndpoints.NONE), new EndpointsExt(endpoints(1, 1))),
                arguments(
                        new IdentityExt(null),
                        new IdentityExt(RandomMessages.identity(new SplittableRandom(1)))));
    }

    private static Lineage lineage(String history, long offset) {
        return new Lineage(List.of(new LogPosition(history, offset)));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void givenARecord_whenOneComponentChanges_thenItIsAnother(Record one, Record other)
            throws ReflectiveOperationException {
        for (RecordComponent component : one.getClass().getRecordComponents()) {
            assertThat(mix(one, component, other)).as(component.getName()).isNotEqualTo(one);
            assertThat(mix(other, component, other)).isEqualTo(other).hasSameHashCodeAs(other);
        }
    }

    @Test
    void givenAHeader_whenOneComponentChanges_thenItRepeatsOnlyIfAShortHeartbeatHasThatComponent()
            throws ReflectiveOperationException {
        Set<String> sent = Set.of("currentEpoch", "offset", "clusterOk");

        for (RecordComponent component : BusHeader.class.getRecordComponents()) {
            var changed = (BusHeader) mix(header(1), component, header(2));

            assertThat(changed.repeats(header(1)))
                    .as(component.getName())
                    .isEqualTo(sent.contains(component.getName()));
        }
    }

    /// {@return a copy of `base` with one component of `source`}
    private static Object mix(Record base, RecordComponent taken, Record source)
            throws ReflectiveOperationException {
        RecordComponent[] components = base.getClass().getRecordComponents();
        var types = new Class<?>[components.length];
        var values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            boolean isTaken = components[i].getName().equals(taken.getName());
            types[i] = components[i].getType();
            values[i] = components[i].getAccessor().invoke(isTaken ? source : base);
        }
        return base.getClass().getConstructor(types).newInstance(values);
    }

    private static ClientEndpoints endpoints(int plain, int tls) {
        var ports = new PortPair(plain, tls);
        return new ClientEndpoints(
                ports,
                ports,
                ReplicaOffer.USUAL,
                ports,
                new ExternalAddress("host", 1),
                new UUID(1, 1));
    }

    private static BusHeader header(int number) {
        var id = new NodeId(Integer.toString(number).repeat(40));
        return new BusHeader(
                id,
                number,
                number,
                number,
                SlotSet.of(number),
                id,
                "10.0.0." + number,
                number,
                number,
                number,
                NodeFlags.of(number),
                number == 1,
                new MessageFlags(number));
    }
}
