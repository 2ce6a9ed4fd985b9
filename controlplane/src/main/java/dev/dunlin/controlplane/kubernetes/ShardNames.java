// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.kubernetes;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.reconcile.Layout;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// How the chart names what belongs to a shard: `NAME-shard-3` for the shard, `NAME-shard-3-0` for
/// its first pod and for the Service that gives this pod its address.
///
/// @param name the name that all objects of the release begin with
record ShardNames(String name) {
    /// The most pods a shard can have: the chart allows a primary and five replicas.
    static final int PODS_MAX = 6;

    String shard(int shard) {
        return name + "-shard-" + shard;
    }

    /// The reverse of [#shard].
    int number(String shard) {
        return Integer.parseInt(shard.substring(shard.lastIndexOf('-') + 1));
    }

    List<String> pods(int shard) {
        return IntStream.range(0, PODS_MAX).mapToObj(pod -> shard(shard) + "-" + pod).toList();
    }

    /// {@return the pod at a place, whose host begins with its name}
    static String pod(HostPort place) {
        int dot = place.host().indexOf('.');
        return dot < 0 ? place.host() : place.host().substring(0, dot);
    }

    /// {@return the names that the nodes of a shard may announce, without those of its first `staying` pods}
    Set<String> hosts(int shard, int staying, Layout layout) {
        String first = layout.places().getFirst().host();
        int dot = first.indexOf('.');
        String domain = dot < 0 ? "" : first.substring(dot);
        var hosts = new LinkedHashSet<String>();
        pods(shard).stream().skip(staying).forEach(pod -> hosts.add(pod + domain));
        return hosts;
    }
}
