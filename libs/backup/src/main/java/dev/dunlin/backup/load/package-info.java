// SPDX-License-Identifier: Apache-2.0
/// Writes data into a running cluster. A restore hides its work in held slots or in a temporary node, and an import does not.
///
/// A load runs each input through `replay` twice: into `check`, and then into `write`. `staging` can come between them.
/// `live` starts loads from a running server, with `scan` if that forbids replication. `model` has the options and the results.
///
/// Read first: [Load], [SlotLoad].
@NullMarked
package dev.dunlin.backup.load;

import org.jspecify.annotations.NullMarked;
