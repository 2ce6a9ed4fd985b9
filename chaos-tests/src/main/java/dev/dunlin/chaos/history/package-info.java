// SPDX-License-Identifier: Apache-2.0
/// What happened in a run: events in one total order, and the file that they are kept in.
///
/// Read [Event] first, one line of a history, then [Recorder], which puts events in order, and [History], which checkers read.
@NullMarked
package dev.dunlin.chaos.history;

import org.jspecify.annotations.NullMarked;
