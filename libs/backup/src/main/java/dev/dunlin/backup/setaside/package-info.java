// SPDX-License-Identifier: Apache-2.0
/// Lists, fetches, merges and deletes the copies that nodes have set aside (ADR 68).
///
/// [CopySearch] finds the nodes, [CopyHolder] talks to one of them, and [CopyMerge] writes a copy's keys to a cluster.
@NullMarked
package dev.dunlin.backup.setaside;

import org.jspecify.annotations.NullMarked;
