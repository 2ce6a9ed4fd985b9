// SPDX-License-Identifier: Apache-2.0
/// The data node's part of lossless mode (ADR 37): acknowledgements, the commit offset and the incarnation. The cluster bus decides on
/// terms and on the in-sync set.
///
/// Read [InSyncMember] first, which applies those decisions; then [IncarnationRules], which say what this node may acknowledge; then
/// [CommitWaits], for what waits besides replies.
@NullMarked
package dev.dunlin.node.lossless;

import org.jspecify.annotations.NullMarked;
