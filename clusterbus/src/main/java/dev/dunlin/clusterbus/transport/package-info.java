// SPDX-License-Identifier: Apache-2.0
/// The connections of the cluster bus, which carry messages and enforce limits but know none of the
/// cluster's rules.
///
/// Read [BusLink] first, one connection; then [BusNetwork], which opens them; then [FrameDecoder],
/// which turns bytes into messages.
@NullMarked
package dev.dunlin.clusterbus.transport;

import org.jspecify.annotations.NullMarked;
