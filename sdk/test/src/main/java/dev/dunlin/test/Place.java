// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import java.nio.file.Path;

/// Where one node runs.
///
/// @param busPort 0 without a cluster
record Place(Path directory, int port, int busPort) {}
