// SPDX-License-Identifier: Apache-2.0
/// Writes data into a running cluster. A restore hides its work in held slots or in a temporary node, and an import does not.
///
/// Read first: [Load], [Replay], [RestoreHold], [Staging], [DeferredExpiry].
@NullMarked
package dev.dunlin.backup.load;

import org.jspecify.annotations.NullMarked;
