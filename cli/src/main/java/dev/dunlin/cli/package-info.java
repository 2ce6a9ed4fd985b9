// SPDX-License-Identifier: Apache-2.0
/// clusterctl, the command line of the control plane.
///
/// Read [ClusterCtl] first, the entry point; then [Connection], the calls to the control plane;
/// then [CliException], how a command fails.
@NullMarked
package dev.dunlin.cli;

import org.jspecify.annotations.NullMarked;
