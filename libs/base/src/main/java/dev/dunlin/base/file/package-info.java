// SPDX-License-Identifier: Apache-2.0
/// Small files, which are read and replaced whole ([SmallFile] and [AtomicFile]), and the permissions of new files ([DataFiles]).
@NullMarked
package dev.dunlin.base.file;

import org.jspecify.annotations.NullMarked;
