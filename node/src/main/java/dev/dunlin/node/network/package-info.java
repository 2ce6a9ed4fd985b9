// SPDX-License-Identifier: Apache-2.0
/// The security of a node's connections: TLS, the secret of the cluster bus, and protected mode.
///
/// Read [Network] first, which sets up each new connection; then [TlsContexts], which creates TLS
/// engines from the certificate files; then [TlsHandler], which handles TLS for one connection.
@NullMarked
package dev.dunlin.node.network;

import org.jspecify.annotations.NullMarked;
