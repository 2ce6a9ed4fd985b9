// SPDX-License-Identifier: Apache-2.0
/// Access to the machine: the kernel's socket calls, cores, and what `/proc` says about processes. Linux only.
///
/// Read [Poller] first, the generator's connections, then [Pinning], which gives servers
/// and generator a core each, and [ProcessCpu], the CPU time that a server used.
@NullMarked
package dev.dunlin.benchmarks.os;

import org.jspecify.annotations.NullMarked;
