// SPDX-License-Identifier: Apache-2.0
/// What a user chooses for a load, and what the load reports.
///
/// Read first: [LoadOptions], [Approval], [LoadCounts].
@NullMarked
package dev.dunlin.backup.load.model;

import org.jspecify.annotations.NullMarked;
