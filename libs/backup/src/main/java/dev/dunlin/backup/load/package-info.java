// SPDX-License-Identifier: Apache-2.0
/// Writes data into a running cluster, as a client does. Restore and import differ only in their
/// [Input]s.
///
/// Read first: [Load], [Replay], [DeferredExpiry].
@NullMarked
package dev.dunlin.backup.load;

import org.jspecify.annotations.NullMarked;
