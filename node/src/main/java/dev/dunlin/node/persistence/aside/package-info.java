// SPDX-License-Identifier: Apache-2.0
/// The copies that a node has set aside in its `dir` (ADR 68).
///
/// [SetAsideStore] is the only class that creates or deletes them. [SetAsideRules] has the limits.
@NullMarked
package dev.dunlin.node.persistence.aside;

import org.jspecify.annotations.NullMarked;
