// SPDX-License-Identifier: Apache-2.0
/// Keeps a cluster in its desired state, one change at a time.
///
/// Read [Reconciler] first, the loop that carries out changes; then [Rules], which decides on the
/// next one; then [Observer], which reads the state of the cluster.
@NullMarked
package dev.dunlin.controlplane.reconcile;

import org.jspecify.annotations.NullMarked;
