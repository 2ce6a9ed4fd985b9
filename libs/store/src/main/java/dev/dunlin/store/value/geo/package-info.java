// SPDX-License-Identifier: Apache-2.0
/// The geometry of the GEO commands. The positions themselves are scores in a sorted set.
///
/// Read [Geohash] first, which converts between positions and scores; then [GeoShape], the area of a search; then [Trigonometry].
@NullMarked
package dev.dunlin.store.value.geo;

import org.jspecify.annotations.NullMarked;
