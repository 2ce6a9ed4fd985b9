// SPDX-License-Identifier: Apache-2.0
/// Client-side caching: remembers which client has read which key, and notifies it when the key
/// changes.
@NullMarked
package dev.dunlin.node.tracking;

import org.jspecify.annotations.NullMarked;
