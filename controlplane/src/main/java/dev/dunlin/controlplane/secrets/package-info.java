// SPDX-License-Identifier: Apache-2.0
/// [Renewals] reloads the files of passwords, tokens and certificates while the process runs, and [OwnToken] makes a token file.
@NullMarked
package dev.dunlin.controlplane.secrets;

import org.jspecify.annotations.NullMarked;
