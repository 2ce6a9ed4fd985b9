// SPDX-License-Identifier: Apache-2.0
/// What the tests of the bus share: random messages, and nodes and peers on real sockets.
@NullMarked
package dev.dunlin.clusterbus.testkit;

import org.jspecify.annotations.NullMarked;
