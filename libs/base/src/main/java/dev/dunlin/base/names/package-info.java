// SPDX-License-Identifier: Apache-2.0
/// Looks host names up. No program remembers an answer ([JvmNameCache]), and no event loop waits for one ([HostNames]).
@NullMarked
package dev.dunlin.base.names;

import org.jspecify.annotations.NullMarked;
