// SPDX-License-Identifier: Apache-2.0
/// Passwords, tokens and certificates as files hold them, and their renewal while the process runs.
///
/// Read [Renewals] first, then [NodeLogin], then [Passwords].
@NullMarked
package dev.dunlin.controlplane.secrets;

import org.jspecify.annotations.NullMarked;
