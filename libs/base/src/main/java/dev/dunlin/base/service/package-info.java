// SPDX-License-Identifier: Apache-2.0
/// What followers and rehearsals report to the nodes, and what follows from that (ADR 74).
///
/// Read [ServiceReport] first, then [ServiceStatus]. All of it is pure.
@NullMarked
package dev.dunlin.base.service;

import org.jspecify.annotations.NullMarked;
