// SPDX-License-Identifier: Apache-2.0
/// Which build of Dunlin is running. [Build] is the only class.
@NullMarked
package dev.dunlin.base.build;

import org.jspecify.annotations.NullMarked;
