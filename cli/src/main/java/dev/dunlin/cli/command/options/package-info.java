// SPDX-License-Identifier: Apache-2.0
/// Groups of options that several subcommands share.
///
/// Read [CommonOptions] first, then [ChangeOptions].
@NullMarked
package dev.dunlin.cli.command.options;

import org.jspecify.annotations.NullMarked;
