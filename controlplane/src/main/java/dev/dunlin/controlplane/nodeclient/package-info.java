// SPDX-License-Identifier: Apache-2.0
/// How the control plane talks to nodes.
///
/// Read [NodeClient] first, the commands it can send; then [LettuceNodeClient], which sends them;
/// then [ClusterReader], which joins the views of all nodes into one.
@NullMarked
package dev.dunlin.controlplane.nodeclient;

import org.jspecify.annotations.NullMarked;
