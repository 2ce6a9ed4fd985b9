// SPDX-License-Identifier: Apache-2.0
/// The production checklist (ADR 87). Pure: the nodes' answers in, a result for each item out.
///
/// Read [Checklist] first, which lists the items; then [Inspection], with which their rules are written.
@NullMarked
package dev.dunlin.controlplane.production;

import org.jspecify.annotations.NullMarked;
