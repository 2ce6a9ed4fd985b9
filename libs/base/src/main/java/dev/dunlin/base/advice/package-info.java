// SPDX-License-Identifier: Apache-2.0
/// What a message tells the operator to run (ADR 115).
///
/// Read [Advice] first, then [AdvisedCommand]. All of it is pure.
@NullMarked
package dev.dunlin.base.advice;

import org.jspecify.annotations.NullMarked;
