// SPDX-License-Identifier: Apache-2.0
/// Numbers as Redis writes and reads them in text: [Decimal], [DoubleParser] and [ScoreText]. [Wide] has their arithmetic.
@NullMarked
package dev.dunlin.formats.number;

import org.jspecify.annotations.NullMarked;
