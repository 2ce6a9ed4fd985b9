// SPDX-License-Identifier: Apache-2.0
/// The control plane, which plans changes to a cluster and runs them one step at a time. It resumes
/// a change after a crash.
///
/// Read [ControlPlane] first, which puts everything together; then [Main], which runs it as a
/// process; then [InProcessControlPlane], which runs it inside another one.
@NullMarked
package dev.dunlin.controlplane;

import org.jspecify.annotations.NullMarked;
