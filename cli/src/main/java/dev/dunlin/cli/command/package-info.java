// SPDX-License-Identifier: Apache-2.0
/// The subcommands of clusterctl, one class each.
///
/// Read [Commands] first, which puts them together; then [StatusCommand], which only reads; then [FailoverCommand], which changes the cluster.
@NullMarked
package dev.dunlin.cli.command;

import org.jspecify.annotations.NullMarked;
