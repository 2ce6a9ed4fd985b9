// SPDX-License-Identifier: Apache-2.0
/// What protects a node's connections: TLS, the secret of the cluster bus, and protected mode.
///
/// Read first: [dev.dunlin.node.network.Network], [dev.dunlin.node.network.TlsContexts], [dev.dunlin.node.network.TlsHandler].
@NullMarked
package dev.dunlin.node.network;

import org.jspecify.annotations.NullMarked;
