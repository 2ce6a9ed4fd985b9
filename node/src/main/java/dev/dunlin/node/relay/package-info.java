// SPDX-License-Identifier: Apache-2.0
/// The primary port: the primary serves its clients, and every other node relays them to the primary (ADR 45).
///
/// Read [PrimaryRoute] first, which decides where connections go; then [PrimaryPort], which carries that out; then
/// [RelayHandshake], with which a relay introduces its client.
@NullMarked
package dev.dunlin.node.relay;

import org.jspecify.annotations.NullMarked;
