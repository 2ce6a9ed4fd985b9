// SPDX-License-Identifier: Apache-2.0
/// The commands of JSON documents, with the replies of Redis 8.8.
///
/// Read [JsonCommands], the table, first; then [JsonCall], which joins a key's document, a path and the limits.
@NullMarked
package dev.dunlin.node.command.json;

import org.jspecify.annotations.NullMarked;
