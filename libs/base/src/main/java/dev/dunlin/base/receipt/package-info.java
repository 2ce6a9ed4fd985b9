// SPDX-License-Identifier: Apache-2.0
/// Request ids and their receipts, with which a write runs once however often it is sent (ADR 140).
///
/// Read [ReceiptRules] first, then [RequestId] and [Receipt]. All of it is pure.
@NullMarked
package dev.dunlin.base.receipt;

import org.jspecify.annotations.NullMarked;
