// SPDX-License-Identifier: Apache-2.0
/// The command ACL: [AclCommands] has its rows, and [AclReplies] shows users and denials. [dev.dunlin.node.command.access.AccessControl] checks the
/// commands of clients.
@NullMarked
package dev.dunlin.node.command.acl;

import org.jspecify.annotations.NullMarked;
