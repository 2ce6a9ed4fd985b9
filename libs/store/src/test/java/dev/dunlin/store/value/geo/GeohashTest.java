// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.geo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Seeds;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class GeohashTest {
    @Test
    void givenAPositionOnTheEdgeOfACircle_whenTestedQuickly_thenItIsNotRuledOut() throws Exception {
        Seeds.forEach(
                50_000,
                random -> {
                    double longitude = random.nextDouble(-180, 180);
                    double latitude =
                            random.nextDouble(-Geohash.LATITUDE_MAX, Geohash.LATITUDE_MAX);
                    double east = Math.scalb(random.nextDouble(-360, 360), -random.nextInt(60));
                    double north = Math.scalb(random.nextDouble(-180, 180), -random.nextInt(60));
                    double otherLongitude = Math.clamp(longitude + east, -180, 180);
                    double otherLatitude =
                            Math.clamp(
                                    latitude + north, -Geohash.LATITUDE_MAX, Geohash.LATITUDE_MAX);
                    double meters =
                            Geohash.distance(longitude, latitude, otherLongitude, otherLatitude);

                    assertThat(
                                    Geohash.isSurelyFarther(
                                            longitude,
                                            latitude,
                                            otherLongitude,
                                            otherLatitude,
                                            meters))
                            .isFalse();
                });
    }

    @Test
    void givenAPositionWellOutsideACircle_whenTestedQuickly_thenItIsRuledOut() {
        double meters = Geohash.distance(13, 52, 13.2, 52.1);

        assertThat(Geohash.isSurelyFarther(13, 52, 13.2, 52.1, 0.99 * meters)).isTrue();
    }

    @Test
    void givenAnyLimit_whenAskedWhetherAPlaceIsWithin_thenTheDistanceDecides() {
        var random = new SplittableRandom(1);
        for (int i = 0; i < 20_000; i++) {
            double spread = Math.scalb(360.0, -random.nextInt(40));
            double longitude = random.nextDouble(-180, 180);
            double latitude = i % 3 == 0 ? 0 : random.nextDouble(-85, 85);
            double east =
                    Math.clamp(
                            longitude + random.nextInt(-1, 2) * random.nextDouble(spread),
                            -180,
                            180);
            double north =
                    Math.clamp(
                            latitude + random.nextInt(-1, 2) * random.nextDouble(spread), -85, 85);
            double distance = Geohash.distance(longitude, latitude, east, north);
            double meters =
                    distance * (1 + Math.scalb(random.nextDouble(-1, 2), -random.nextInt(56)));

            assertThat(Geohash.isWithin(longitude, latitude, east, north, meters))
                    .isEqualTo(distance <= meters);
        }
    }
}
