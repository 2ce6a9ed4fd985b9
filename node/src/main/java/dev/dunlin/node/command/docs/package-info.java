// SPDX-License-Identifier: Apache-2.0
/// The descriptions of commands that COMMAND and the HELP subcommands reply with.
///
/// Read [CommandRows] first, which writes rows of the command table; then [CommandDocs], the data behind COMMAND DOCS; then [HelpText].
@NullMarked
package dev.dunlin.node.command.docs;

import org.jspecify.annotations.NullMarked;
