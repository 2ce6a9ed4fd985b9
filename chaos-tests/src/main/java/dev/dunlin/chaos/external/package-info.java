// SPDX-License-Identifier: Apache-2.0
/// Checkers that share no code with this suite. They get the file `checked.jsonl`.
///
/// [Porcupine] runs the Go program in `chaos-tests/porcupine`. [ElleExport] writes input for elle-cli.
@NullMarked
package dev.dunlin.chaos.external;

import org.jspecify.annotations.NullMarked;
