// SPDX-License-Identifier: Apache-2.0
/// Carries out an experiment and holds its result.
@NullMarked
package dev.dunlin.chaos.run;

import org.jspecify.annotations.NullMarked;
