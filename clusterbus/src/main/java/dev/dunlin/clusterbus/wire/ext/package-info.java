// SPDX-License-Identifier: Apache-2.0
/// The extensions that can follow the gossip section of a PING, PONG or MEET.
///
/// Read [PingExtension] first, which lists them; then [HostnameExt] and [ForgottenNodeExt] as
/// examples.
@NullMarked
package dev.dunlin.clusterbus.wire.ext;

import org.jspecify.annotations.NullMarked;
