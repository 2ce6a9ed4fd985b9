// SPDX-License-Identifier: Apache-2.0
/// What the control plane remembers about its cluster: the nodes, their places, and which of them are drained.
///
/// Read [KnownNodes] first. [JournalCodec] is the format of these files, of plans and of the journal.
@NullMarked
package dev.dunlin.controlplane.workflow.known;

import org.jspecify.annotations.NullMarked;
