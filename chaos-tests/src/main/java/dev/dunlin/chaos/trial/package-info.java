// SPDX-License-Identifier: Apache-2.0
/// Tests the Helm chart on a real Kubernetes, while ordinary cluster clients write and every lost write is found.
///
/// Read [Steps] first, the things that are done to a cluster. Each is one run of the suite, with a [StepSchedule] and a [ClientWorkload] for each client.
@NullMarked
package dev.dunlin.chaos.trial;

import org.jspecify.annotations.NullMarked;
