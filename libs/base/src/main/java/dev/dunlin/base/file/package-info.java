// SPDX-License-Identifier: Apache-2.0
/// Small files, which are read and replaced whole: [SmallFile] and [AtomicFile].
@NullMarked
package dev.dunlin.base.file;

import org.jspecify.annotations.NullMarked;
