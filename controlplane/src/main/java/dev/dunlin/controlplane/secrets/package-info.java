// SPDX-License-Identifier: Apache-2.0
/// The files of passwords, tokens and certificates, and how they are reloaded while the process
/// runs.
///
/// Read [Renewals] first, then [NodeLogin], then [Passwords].
@NullMarked
package dev.dunlin.controlplane.secrets;

import org.jspecify.annotations.NullMarked;
