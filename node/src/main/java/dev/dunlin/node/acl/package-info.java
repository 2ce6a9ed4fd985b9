// SPDX-License-Identifier: Apache-2.0
/// Users and what they may do. [dev.dunlin.node.acl.Users] has them all, [dev.dunlin.node.acl.Rights] reads the rules of one, and
/// [dev.dunlin.node.acl.Selector] judges a request.
///
/// Names, rules and passwords are bytes; a string here has one character for each byte.
@NullMarked
package dev.dunlin.node.acl;

import org.jspecify.annotations.NullMarked;
