// SPDX-License-Identifier: Apache-2.0
/// Reads a source that forbids replication with SCAN and DUMP, and judges whether the copy is exact (ADR 107).
///
/// Read first: [SourceScan], [KeyScan], [ScanRules].
@NullMarked
package dev.dunlin.backup.load.scan;

import org.jspecify.annotations.NullMarked;
