// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

import java.util.SplittableRandom;

/// Keys as clients request them from a cache: the n-th most popular one has a share of `1 / n^exponent`.
///
/// The same seed gives the same sequence, so that all servers get the same requests.
public final class ZipfKeys {
    private final double[] upTo;
    private final SplittableRandom random;

    public ZipfKeys(int keys, double exponent, long seed) {
        upTo = new double[keys];
        double sum = 0;
        for (int i = 0; i < keys; i++) {
            sum += Math.pow(i + 1.0, -exponent);
            upTo[i] = sum;
        }
        random = new SplittableRandom(seed);
    }

    /// {@return a number from 0 to keys-1}
    public int next() {
        double drawn = random.nextDouble() * upTo[upTo.length - 1];
        int low = 0;
        int high = upTo.length - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (upTo[middle] > drawn) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
