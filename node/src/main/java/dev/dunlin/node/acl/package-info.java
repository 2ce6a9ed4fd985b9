// SPDX-License-Identifier: Apache-2.0
/// ACL users and their permissions. [dev.dunlin.node.acl.Users] holds all users,
/// [dev.dunlin.node.acl.Rights] parses the rules of one user, and [dev.dunlin.node.acl.Selector]
/// checks a request. [dev.dunlin.node.acl.UserStats] counts what a user uses.
///
/// Names, rules and passwords are bytes; a string here has one character for each byte.
@NullMarked
package dev.dunlin.node.acl;

import org.jspecify.annotations.NullMarked;
