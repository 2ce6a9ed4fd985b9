// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.traffic;

import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// Where the traffic goes.
///
/// @param ports those of the primaries on 127.0.0.1; the shards have equal ranges of slots, in this order
/// @param tls makes the engine of each connection; null for plain TCP
/// @param login the first command of each connection, or no words
public record Target(List<Integer> ports, @Nullable Supplier<SSLEngine> tls, List<String> login) {}
