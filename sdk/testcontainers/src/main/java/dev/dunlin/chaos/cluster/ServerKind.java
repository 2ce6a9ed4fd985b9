// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

/// Which promises a server is judged by.
public enum ServerKind {
    /// Stock redis-server: the control group. Its known losses must be found, or the harness is blind.
    REDIS,
    /// Another server beside Dunlin, such as a newer Redis or Valkey: its violations are only noted.
    CONTROL,
    /// Dunlin's node: judged by Dunlin's promises.
    DUNLIN,
    /// Anything with redis-server's command line: judged by Dunlin's promises.
    OTHER
}
