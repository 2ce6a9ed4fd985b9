// SPDX-License-Identifier: Apache-2.0
/// The target that runs each node as a pod.
@NullMarked
package dev.dunlin.chaos.kubernetes;

import org.jspecify.annotations.NullMarked;
