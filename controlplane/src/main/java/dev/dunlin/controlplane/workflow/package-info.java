// SPDX-License-Identifier: Apache-2.0
/// The changes that can be asked for. They are planned in `plan`, recorded in `journal`, and carried out in `run` and `migration`.
/// Each package knows only those before it: `known`, `plan`, `journal`, `context`, `migration`, `run`, this one.
///
/// Read [Changes] first, which plans changes of the layout and starts plans of every kind; then [Maintenance] and [ConfigurationChanges].
@NullMarked
package dev.dunlin.controlplane.workflow;

import org.jspecify.annotations.NullMarked;
