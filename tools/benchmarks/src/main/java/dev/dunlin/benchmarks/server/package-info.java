// SPDX-License-Identifier: Apache-2.0
/// The servers under test: how one is named, started, asked and stopped.
///
/// Read [ServerSpec] first, which names a server, then [ServerProcess], a running
/// one, and [ControlClient], which asks it for figures.
@NullMarked
package dev.dunlin.benchmarks.server;

import org.jspecify.annotations.NullMarked;
