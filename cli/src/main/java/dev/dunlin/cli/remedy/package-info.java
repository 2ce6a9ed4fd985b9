// SPDX-License-Identifier: Apache-2.0
/// Adds the connection options to every command that clusterctl advises, so that it can be pasted (ADR 115).
///
/// Read [Remedies] first; then [Route], which chooses the options.
@NullMarked
package dev.dunlin.cli.remedy;

import org.jspecify.annotations.NullMarked;
