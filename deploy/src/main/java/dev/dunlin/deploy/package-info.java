// SPDX-License-Identifier: Apache-2.0
/// What the image contains besides the product: the client that `helm test` runs, and [Idle].
///
/// Read [ClusterCheck] first, then [RespConnection], its connection to a node.
@NullMarked
package dev.dunlin.deploy;

import org.jspecify.annotations.NullMarked;
