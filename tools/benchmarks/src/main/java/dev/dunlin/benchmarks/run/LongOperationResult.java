// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import java.util.List;

/// The longest time that a probing client waited while a server carried out a long operation.
///
/// @param operation which operation it was
/// @param server the server's name
/// @param elements number of elements in each collection
/// @param longestMillis the longest wait of any PING from the moment it was due, one for each round
public record LongOperationResult(
        LongOperation operation, String server, long elements, List<Double> longestMillis) {}
