// SPDX-License-Identifier: Apache-2.0
/// Certificates and keys in PEM files, for every part of Dunlin that speaks TLS. It needs no Netty.
///
/// Read first: [dev.dunlin.clusterbus.tls.TlsFiles], [dev.dunlin.clusterbus.tls.TlsMaterial],
/// [dev.dunlin.clusterbus.tls.Renewal].
@NullMarked
package dev.dunlin.clusterbus.tls;

import org.jspecify.annotations.NullMarked;
