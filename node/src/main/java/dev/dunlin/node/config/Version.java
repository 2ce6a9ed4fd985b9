// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

/// Which Redis a node stands for.
public final class Version {
    /// The default of `redis-version`. From 8 on, clients also expect search.
    public static final String REDIS = "7.4.2";

    private Version() {}
}
