// SPDX-License-Identifier: Apache-2.0
/// The options of the subcommands that copy data. They use the session to connect to the nodes.
///
/// Read [DataOptions] first, then [TargetOptions].
@NullMarked
package dev.dunlin.cli.command.transfer;

import org.jspecify.annotations.NullMarked;
