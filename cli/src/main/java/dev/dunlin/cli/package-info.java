// SPDX-License-Identifier: Apache-2.0
/// clusterctl, the command line of the control plane.
///
/// This package has only the entry points, and no other package depends on it. Read [ClusterCtl] first; then the package
/// `base`, which every subcommand uses; then `command`.
@NullMarked
package dev.dunlin.cli;

import org.jspecify.annotations.NullMarked;
