// SPDX-License-Identifier: Apache-2.0
/// Operations on the bytes of strings.
///
/// [Bitmap] and [BitOperation] treat a string as bits. [LongDouble] is the arithmetic of INCRBYFLOAT.
@NullMarked
package dev.dunlin.store.value.string;

import org.jspecify.annotations.NullMarked;
