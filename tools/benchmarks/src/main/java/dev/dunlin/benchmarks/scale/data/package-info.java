// SPDX-License-Identifier: Apache-2.0
/// The data sets of `bin/dev scale`: how they are written, changed and compared.
///
/// Read [Shape] first, which computes every value from its number, then [Model], which knows what a server must hold.
@NullMarked
package dev.dunlin.benchmarks.scale.data;

import org.jspecify.annotations.NullMarked;
