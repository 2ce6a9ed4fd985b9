// SPDX-License-Identifier: Apache-2.0

/// The benchmark of every command: tables of cases, each measured in the server's CPU time beside the better peer.
/// The README of the benchmarks explains the method and the syntax of the tables.
@NullMarked
package dev.dunlin.benchmarks.commands;

import org.jspecify.annotations.NullMarked;
