// SPDX-License-Identifier: Apache-2.0
/// The program `dunlin-node`: its startup and shutdown. The node itself is assembled in `server`,
/// and each of its parts has a package.
///
/// Read [Main] first, which reads the command line; then [NodeProcess], which starts the nodes and
/// stops them in order; then [LogSetup].
@NullMarked
package dev.dunlin.node;

import org.jspecify.annotations.NullMarked;
