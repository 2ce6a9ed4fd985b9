// SPDX-License-Identifier: Apache-2.0
/// [Renewals] reloads the files of passwords, tokens and certificates while the process runs.
@NullMarked
package dev.dunlin.controlplane.secrets;

import org.jspecify.annotations.NullMarked;
