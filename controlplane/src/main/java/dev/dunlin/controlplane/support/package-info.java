// SPDX-License-Identifier: Apache-2.0
/// Builds a support bundle, which holds only what is known to be safe (ADR 87).
///
/// Read [SupportBundle] first; then [SafeFields] and its lists, which are resources of this package.
@NullMarked
package dev.dunlin.controlplane.support;

import org.jspecify.annotations.NullMarked;
