// SPDX-License-Identifier: Apache-2.0
/// Looks host names up. No program remembers an answer ([JvmNameCache]), and no event loop waits for one ([HostNames]). A name
/// may have several addresses, which an [AddressTrial] tries in turn.
@NullMarked
package dev.dunlin.base.names;

import org.jspecify.annotations.NullMarked;
