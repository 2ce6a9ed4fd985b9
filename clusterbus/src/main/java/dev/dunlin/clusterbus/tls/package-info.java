// SPDX-License-Identifier: Apache-2.0
/// Certificates and keys in PEM files, for every part of Dunlin that speaks TLS. It needs no Netty.
///
/// Read [TlsFiles] first, which names the files; then [TlsMaterial], their content; then [Renewal],
/// which detects changed files.
@NullMarked
package dev.dunlin.clusterbus.tls;

import org.jspecify.annotations.NullMarked;
