// SPDX-License-Identifier: Apache-2.0
/// The probes and metrics of the control plane and of followers. See [HttpPages].
@NullMarked
package dev.dunlin.base.http;

import org.jspecify.annotations.NullMarked;
