// SPDX-License-Identifier: Apache-2.0
/// What the tests of all modules share.
///
/// Read [Await] first, which waits for a condition; then [Needs], which leaves a test out where it cannot run; then [NodeLogs], which
/// watches every test.
@NullMarked
package dev.dunlin.testkit;

import org.jspecify.annotations.NullMarked;
