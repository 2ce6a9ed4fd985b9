// SPDX-License-Identifier: Apache-2.0
/// The stored configuration of a cluster (ADR 38).
///
/// Read [StoredConfiguration] first, then [ConfigItem] and [SharedSettings].
@NullMarked
package dev.dunlin.base.config;

import org.jspecify.annotations.NullMarked;
