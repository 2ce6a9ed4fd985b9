// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.application;

import dev.dunlin.benchmarks.run.Svg;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToDoubleFunction;

/// Draws CPU time and latency over time as SVG: a chart for each figure, with a line for the median of each server.
///
/// Thread: one; each object draws once.
final class ApplicationPlot {
    private static final List<String> PEER_COLORS =
            List.of(Svg.PEER_COLOR, "#6b7280", "#15803d", "#7e22ce");
    private static final int CHART_WIDTH = 380;
    private static final int CHART_HEIGHT = 170;
    private static final int LEFT = 56;
    private static final int TOP = 92;
    private static final int COLUMN = 450;
    private static final int ROW = 235;

    private final Comparison comparison;
    private final List<Window> intervals;
    private final Svg svg;

    /// @param title plain text without markup
    ApplicationPlot(Comparison comparison, String title) {
        this.comparison = comparison;
        intervals = comparison.trials().getFirst().intervals();
        svg = new Svg(LEFT + 2 * COLUMN - 40, TOP + 2 * ROW - 20, LEFT, title);
    }

    String svg() {
        List<String> servers = comparison.servers();
        for (int i = 0; i < servers.size(); i++) {
            svg.add(
                    "<rect x='%d' y='42' width='18' height='4' fill='%s'/><text x='%d' y='48'>%s</text>",
                    LEFT + 140 * i, color(i), LEFT + 140 * i + 24, servers.get(i));
        }
        chart(0, "CPU time of all nodes for one request, µs", Window::cpuMicros, false);
        chart(1, "p50, ms", Window::p50Ms, true);
        chart(2, "p99, ms", Window::p99Ms, true);
        chart(3, "p99.9, ms", Window::p999Ms, true);
        return svg.finish();
    }

    private void chart(
            int position, String name, ToDoubleFunction<Window> figure, boolean logarithmic) {
        List<List<Double>> lines =
                comparison.servers().stream().map(server -> medians(server, figure)).toList();
        List<Double> all = lines.stream().flatMap(List::stream).toList();
        List<Double> ticks =
                logarithmic
                        ? powersOfTen(Collections.min(all), Collections.max(all))
                        : evenSteps(Collections.max(all));
        DoubleUnaryOperator scale = logarithmic ? Math::log10 : value -> value;
        double low = scale.applyAsDouble(ticks.getFirst());
        double high = scale.applyAsDouble(ticks.getLast());
        DoubleUnaryOperator y =
                value ->
                        CHART_HEIGHT
                                * (high - Math.max(low, scale.applyAsDouble(value)))
                                / (high - low);
        svg.add(
                "<g transform='translate(%d %d)'><text y='-12' font-weight='bold'>%s</text>",
                LEFT + position % 2 * COLUMN, TOP + position / 2 * ROW, name);
        for (double tick : ticks) {
            svg.add(
                    "<path d='M0 %.1fh%d' stroke='#ddd'/><text x='-6' y='%.1f' text-anchor='end'>%s</text>",
                    y.applyAsDouble(tick),
                    CHART_WIDTH,
                    y.applyAsDouble(tick) + 4,
                    BigDecimal.valueOf(tick).stripTrailingZeros().toPlainString());
        }
        int lastSeconds = intervals.getLast().toSeconds();
        for (int seconds = 0; seconds <= lastSeconds; seconds += lastSeconds > 60 ? 30 : 10) {
            svg.add(
                    "<text x='%.1f' y='%d' text-anchor='middle'>%d s</text>",
                    x(seconds), CHART_HEIGHT + 18, seconds);
        }
        for (int i = 0; i < lines.size(); i++) {
            line(lines.get(i), y, color(i));
        }
        svg.add("</g>");
    }

    private void line(List<Double> values, DoubleUnaryOperator y, String color) {
        List<String> points = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            Window interval = intervals.get(i);
            points.add(
                    String.format(
                            Locale.ROOT,
                            "%.1f,%.1f",
                            x((interval.fromSeconds() + interval.toSeconds()) / 2.0),
                            y.applyAsDouble(values.get(i))));
        }
        svg.add(
                "<polyline fill='none' stroke-width='2' stroke='%s' points='%s'/>",
                color, String.join(" ", points));
    }

    private List<Double> medians(String server, ToDoubleFunction<Window> figure) {
        List<Double> values = new ArrayList<>();
        for (int i = 0; i < intervals.size(); i++) {
            int index = i;
            values.add(
                    comparison.median(
                            server, trial -> figure.applyAsDouble(trial.intervals().get(index))));
        }
        return values;
    }

    private double x(double seconds) {
        return CHART_WIDTH * seconds / intervals.getLast().toSeconds();
    }

    private static List<Double> powersOfTen(double min, double max) {
        List<Double> ticks = new ArrayList<>();
        for (int exponent = (int) Math.floor(Math.log10(Math.max(min, 0.01)));
                ticks.size() < 2 || ticks.getLast() < max;
                exponent++) {
            ticks.add(BigDecimal.ONE.scaleByPowerOfTen(exponent).doubleValue());
        }
        return ticks;
    }

    private static List<Double> evenSteps(double max) {
        double step = Math.pow(10, Math.floor(Math.log10(Math.max(max, 1))));
        if (max < 3 * step) {
            step /= 2;
        }
        List<Double> ticks = new ArrayList<>();
        while (ticks.size() < 2 || ticks.getLast() < max) {
            ticks.add(ticks.size() * step);
        }
        return ticks;
    }

    private String color(int server) {
        return server == comparison.servers().size() - 1
                ? Svg.JUDGED_COLOR
                : PEER_COLORS.get(server % PEER_COLORS.size());
    }
}
