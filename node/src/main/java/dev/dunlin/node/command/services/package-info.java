// SPDX-License-Identifier: Apache-2.0
/// The rest of the node, as commands see it. The wiring implements these interfaces, and so do tests.
///
/// Read [NodeServices] first.
@NullMarked
package dev.dunlin.node.command.services;

import org.jspecify.annotations.NullMarked;
