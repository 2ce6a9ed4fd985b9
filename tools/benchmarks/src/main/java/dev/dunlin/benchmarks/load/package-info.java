// SPDX-License-Identifier: Apache-2.0
/// The load generator: one thread, epoll, requests encoded once and patched in place, every reply checked.
///
/// Read [Workload] first, which says what is sent, then [LoadGenerator], and [ReplyReader], which checks the replies.
@NullMarked
package dev.dunlin.benchmarks.load;

import org.jspecify.annotations.NullMarked;
