// SPDX-License-Identifier: Apache-2.0
/// Whole clusters in virtual time.
///
/// [dev.dunlin.clusterbus.sim.SimCluster] runs the engines that production runs, over a network, clocks and disks that obey a
/// seed, and checks [dev.dunlin.clusterbus.sim.ClusterInvariants] after every step. The default build runs a few hundred seeds.
/// The first command below runs thousands; the second repeats one and prints its whole trace:
///
/// ```
/// bin/dev sim --seeds 10000
/// bin/dev sim --seed 42
/// ```
@NullMarked
package dev.dunlin.clusterbus.sim;

import org.jspecify.annotations.NullMarked;
