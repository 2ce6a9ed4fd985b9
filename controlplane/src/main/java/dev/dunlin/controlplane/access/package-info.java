// SPDX-License-Identifier: Apache-2.0
/// Who a caller is and what the caller may do. These are rules only: no files, no gRPC.
///
/// Read [AccessRules] first, then [Tokens], then [Role].
@NullMarked
package dev.dunlin.controlplane.access;

import org.jspecify.annotations.NullMarked;
