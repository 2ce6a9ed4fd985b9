// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.client;

import javax.net.ssl.SSLSocketFactory;

/// How a client reaches nodes that demand TLS and an ACL user.
public record Login(SSLSocketFactory tls, String user, String password) {}
