// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import java.util.List;

/// A server's CPU time for one TLS connection: a full handshake, a PING, and the close.
///
/// @param cpuMicros one entry per window, from the server's first handshake on
public record HandshakeResult(String certificates, String server, List<Double> cpuMicros) {}
