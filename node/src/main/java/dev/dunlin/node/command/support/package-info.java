// SPDX-License-Identifier: Apache-2.0
/// Code that the handlers of several families share. The engine does not depend on it.
///
/// Read [Lookup] first, which finds the collection at a key; then [KeyWait], for commands that block; then [ElementScan], for the
/// commands that scan a collection.
@NullMarked
package dev.dunlin.node.command.support;

import org.jspecify.annotations.NullMarked;
