// SPDX-License-Identifier: Apache-2.0
/// Turns the control plane's replies into text for people.
///
/// Read [StatusView] first, then [PlanView] and [DurabilityView].
@NullMarked
package dev.dunlin.cli.command.view;

import org.jspecify.annotations.NullMarked;
