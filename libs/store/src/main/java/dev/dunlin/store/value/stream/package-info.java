// SPDX-License-Identifier: Apache-2.0
/// Streams and their consumer groups.
///
/// Read [StreamValue] first; then [StreamNode], the layout of the entries; then [StreamGroups], the groups and their pending entries.
@NullMarked
package dev.dunlin.store.value.stream;

import org.jspecify.annotations.NullMarked;
