// SPDX-License-Identifier: Apache-2.0
/// What every subcommand needs: the terminal, the environment, the exit codes and the connection to the control plane.
///
/// Read [Connection] first, the calls to the control plane; then [CliException], how a command fails.
@NullMarked
package dev.dunlin.cli.base;

import org.jspecify.annotations.NullMarked;
