// SPDX-License-Identifier: Apache-2.0
/// The cluster that `clusterctl up` runs on this machine: its directory and its processes.
///
/// Read [LocalCluster] first, which starts and stops it; then [ClusterDirectory], where its state
/// is kept; then [Processes].
@NullMarked
package dev.dunlin.cli.local;

import org.jspecify.annotations.NullMarked;
