// SPDX-License-Identifier: Apache-2.0
/// Manages nodes that run in Kubernetes, with one StatefulSet for each shard.
///
/// Read [KubernetesPlatform] first; then [ShardNames], what the objects are called; then [Volumes],
/// how volumes grow.
@NullMarked
package dev.dunlin.controlplane.kubernetes;

import org.jspecify.annotations.NullMarked;
