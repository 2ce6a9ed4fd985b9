// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import dev.dunlin.benchmarks.run.Svg;
import java.util.List;
import java.util.Locale;

/// Draws the ratios of all cases as SVG: a row for each family, and a dot for each case on a logarithmic axis.
///
/// Thread: one; each object draws once.
final class CommandsPlot {
    private static final int MARGIN = 16;
    private static final int LEFT = 120;
    private static final int AXIS_WIDTH = 600;
    private static final int COLUMN = 62;
    private static final int TOP = 92;
    private static final int ROW = 30;
    private static final int DOTS_HEIGHT = 20;

    /// The axis reaches from 2 to the power of minus this to 2 to the power of this. Other dots are at its ends.
    private static final int DOUBLINGS = 4;

    /// Multiples of the golden ratio spread dots evenly, and the same way in every run.
    private static final double SPREAD = 0.618034;

    private final List<List<CaseResult>> families;
    private final List<CaseResult> all;
    private final Svg svg;

    /// @param results at least one must have a peer
    CommandsPlot(List<CaseResult> results) {
        families = CommandsReport.families(results);
        all = families.stream().flatMap(List::stream).toList();
        svg =
                new Svg(
                        LEFT + AXIS_WIDTH + 3 * COLUMN + 2 * MARGIN,
                        TOP + (families.size() + 1) * ROW + 50,
                        MARGIN,
                        "CPU time of the better peer, divided by that of "
                                + all.getFirst().judged().server());
    }

    String svg() {
        svg.add(
                "<text x='%d' y='44'>A dot is one case, and a bar the geometric mean. Orange cases are below %s.</text>",
                MARGIN, CommandsReport.LOSS);
        axis();
        columns(TOP - 10, "bold", "cases", "mean", "below " + CommandsReport.LOSS);
        for (int row = 0; row < families.size(); row++) {
            List<CaseResult> family = families.get(row);
            dots(row, family);
            summary(row, family.getFirst().family().replace('-', ' '), "normal", family);
        }
        summary(families.size(), "all", "bold", all);
        return svg.finish();
    }

    private void axis() {
        int bottom = TOP + (families.size() + 1) * ROW;
        for (int power = -DOUBLINGS; power <= DOUBLINGS; power++) {
            double x = x(Math.pow(2, power));
            String end = power == -DOUBLINGS ? "≤ " : power == DOUBLINGS ? "≥ " : "";
            svg.add(
                    "<line x1='%.1f' x2='%.1f' y1='%d' y2='%d' stroke='%s'/><text x='%.1f' y='%d' text-anchor='middle'>%s</text>",
                    x,
                    x,
                    TOP,
                    bottom,
                    power == 0 ? "#555" : "#ddd",
                    x,
                    bottom + 18,
                    end + (power < 0 ? "1/" : "") + (1 << Math.abs(power)));
        }
        svg.add(
                "<text x='%.1f' y='%d' text-anchor='end'>← the peer is faster</text>",
                x(1) - 10, TOP - 10);
        svg.add(
                "<text x='%.1f' y='%d'>%s is faster →</text>",
                x(1) + 10, TOP - 10, all.getFirst().judged().server());
    }

    private void dots(int row, List<CaseResult> family) {
        svg.add("<g fill-opacity='0.55'>");
        for (int i = 0; i < family.size(); i++) {
            double ratio = family.get(i).ratio();
            svg.add(
                    "<circle cx='%.1f' cy='%.1f' r='2.5' fill='%s'/>",
                    x(ratio),
                    middle(row) + (i * SPREAD % 1 - 0.5) * DOTS_HEIGHT,
                    ratio < CommandsReport.LOSS ? Svg.PEER_COLOR : Svg.JUDGED_COLOR);
        }
        svg.add("</g>");
    }

    private void summary(int row, String name, String weight, List<CaseResult> results) {
        double mean = CaseResult.meanRatio(results);
        int baseline = middle(row) + 4;
        svg.add("<text x='%d' y='%d' font-weight='%s'>%s</text>", MARGIN, baseline, weight, name);
        svg.add(
                "<rect x='%.1f' y='%d' width='3' height='%d'/>",
                x(mean) - 1.5, middle(row) - ROW / 2 + 2, ROW - 4);
        columns(
                baseline,
                weight,
                Integer.toString(results.size()),
                String.format(Locale.ROOT, "%.2f", mean),
                Long.toString(CommandsReport.losses(results)));
    }

    private void columns(int baseline, String weight, String... cells) {
        for (int i = 0; i < cells.length; i++) {
            svg.add(
                    "<text x='%d' y='%d' text-anchor='end' font-weight='%s'>%s</text>",
                    LEFT + AXIS_WIDTH + (i + 1) * COLUMN + (i == cells.length - 1 ? MARGIN : 0),
                    baseline,
                    weight,
                    cells[i]);
        }
    }

    private static int middle(int row) {
        return TOP + row * ROW + ROW / 2;
    }

    private static double x(double ratio) {
        double power = Math.clamp(Math.log(ratio) / Math.log(2), -DOUBLINGS, DOUBLINGS);
        return LEFT + AXIS_WIDTH * (power + DOUBLINGS) / (2 * DOUBLINGS);
    }
}
