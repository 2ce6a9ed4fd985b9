// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

/// What the nodes of a [TDigest] say about the numbers that were added. Between nodes it interpolates; a node with weight 1 is a
/// number that was really there, and so are the lowest and the highest.
///
/// All answers are NaN if there are no nodes.
public final class Distribution {
    private final double[] means;
    private final double[] weights;
    private final double size;
    private final double min;
    private final double max;
    private final int last;

    public Distribution(TDigest.Nodes nodes) {
        this.means = nodes.means();
        this.weights = nodes.weights();
        this.size = nodes.size();
        this.min = nodes.min();
        this.max = nodes.max();
        this.last = means.length - 1;
    }

    /// {@return the number below which this share of all numbers is}
    ///
    /// @param share 0 to 1
    public double quantile(double share) {
        return last < 0 ? Double.NaN : last == 0 ? means[0] : at(share * size);
    }

    /// {@return the number with this rank, counted from 0}
    public double byRank(double rank, double of) {
        double index = rank / of * size;
        return last > 0 && index < 1 ? min : quantile(rank / of);
    }

    private double at(double index) {
        if (weights[0] > 1 && index < weights[0] / 2) {
            return min + (index - 1) / (weights[0] / 2 - 1) * (means[0] - min);
        }
        if (index > size - 1) {
            return max;
        }
        double lastWeight = weights[last];
        if (lastWeight > 1 && size - index <= lastWeight / 2) {
            return max - (size - index - 1) / (lastWeight / 2 - 1) * (max - means[last]);
        }
        double before = weights[0] / 2;
        for (int i = 0; i < last; i++) {
            double between = (weights[i] + weights[i + 1]) / 2;
            if (before + between > index) {
                return between(i, index - before, before + between - index);
            }
            before += between;
        }
        double left = index - size - lastWeight / 2;
        return average(means[last], left, max, lastWeight / 2 - left);
    }

    /// {@return the number between node `i` and the next one}
    ///
    /// @param left how much weight lies between node `i` and that number
    /// @param right the same for the next node
    private double between(int i, double left, double right) {
        double ownLeft = 0;
        double ownRight = 0;
        if (weights[i] == 1) {
            if (left < 0.5) {
                return means[i];
            }
            ownLeft = 0.5;
        }
        if (weights[i + 1] == 1) {
            if (right <= 0.5) {
                return means[i + 1];
            }
            ownRight = 0.5;
        }
        return average(means[i], right - ownRight, means[i + 1], left - ownLeft);
    }

    /// {@return the weighted average, which rounding never moves out of the interval}
    private static double average(
            double left, double leftWeight, double right, double rightWeight) {
        double average = (left * leftWeight + right * rightWeight) / (leftWeight + rightWeight);
        return Math.max(Math.min(left, right), Math.min(average, Math.max(left, right)));
    }

    /// {@return which share of all numbers is below this one, which itself counts half}
    public double shareBelow(double number) {
        if (last < 0) {
            return Double.NaN;
        }
        if (number < min || number > max) {
            return number < min ? 0 : 1;
        }
        if (last == 0) {
            return 0.5;
        }
        if (number < means[0]) {
            return number == min ? 0.5 / size : tail(number - min, means[0] - min, weights[0]);
        }
        if (number > means[last]) {
            return 1
                    - (number == max
                            ? 0.5 / size
                            : tail(max - number, max - means[last], weights[last]));
        }
        return shareWithin(number);
    }

    /// {@return the share between the end of all numbers and one that lies `distance` from there, before the first node}
    private double tail(double distance, double width, double weight) {
        return (1 + distance / width * (weight / 2 - 1)) / size;
    }

    private double shareWithin(double number) {
        double before = 0;
        for (int i = 0; i < last; i++) {
            if (means[i] == number) {
                double same = 0;
                for (int j = i; j <= last && means[j] == number; j++) {
                    same += weights[j];
                }
                return (before + same / 2) / size;
            }
            if (means[i] <= number && number < means[i + 1]) {
                boolean single = weights[i] == 1;
                boolean nextSingle = weights[i + 1] == 1;
                if (single && nextSingle) {
                    return (before + 1) / size;
                }
                double ownLeft = single ? 0.5 : 0;
                double ownRight = nextSingle && !single ? 0.5 : 0;
                double between = (weights[i] + weights[i + 1]) / 2 - ownLeft - ownRight;
                double start = before + weights[i] / 2 + ownLeft;
                return (start + between * (number - means[i]) / (means[i + 1] - means[i])) / size;
            }
            before += weights[i];
        }
        return 1 - 0.5 / size;
    }

    /// {@return the mean of the numbers between two quantiles}
    public double trimmedMean(double lowest, double highest) {
        if (last <= 0) {
            return last < 0 ? Double.NaN : means[0];
        }
        double from = Math.floor(size * lowest);
        double to = Math.ceil(size * highest);
        double before = 0;
        double sum = 0;
        double count = 0;
        for (int i = 0; i <= last && before < to; i++) {
            double cut = Math.min(Math.max(0, from - before), weights[i]);
            double taken = Math.min(Math.max(0, to - before), weights[i] - cut);
            before += weights[i];
            sum += means[i] * taken;
            count += taken;
        }
        return sum / count;
    }
}
