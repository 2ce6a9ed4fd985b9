// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import java.util.Locale;

/// A picture for the manual, on a white ground.
///
/// Thread: one.
public final class Svg {
    /// The color of the server that is judged.
    public static final String JUDGED_COLOR = "#1d4ed8";

    /// The color of the first peer.
    public static final String PEER_COLOR = "#c2410c";

    private final StringBuilder text = new StringBuilder();

    /// @param title plain text without markup, which begins at `left`
    public Svg(int width, int height, int left, String title) {
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif' font-size='12'>",
                width, height);
        add("<rect width='100%%' height='100%%' fill='white'/>");
        add("<text x='%d' y='24' font-size='15' font-weight='bold'>%s</text>", left, title);
    }

    /// Appends a line of markup.
    @SuppressWarnings("AnnotateFormatMethod") // Its annotation is not on the class path.
    public void add(String pattern, Object... values) {
        text.append(String.format(Locale.ROOT, pattern, values)).append('\n');
    }

    /// {@return the complete file}
    public String finish() {
        return text + "</svg>\n";
    }
}
