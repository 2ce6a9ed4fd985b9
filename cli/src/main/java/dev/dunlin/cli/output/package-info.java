// SPDX-License-Identifier: Apache-2.0
/// How results are shown: as tables, as documents for programs, and with a progress bar.
///
/// Read [Document] first, the results as JSON or YAML; then [Table], the results as text; then
/// [Words], how both write values.
@NullMarked
package dev.dunlin.cli.output;

import org.jspecify.annotations.NullMarked;
