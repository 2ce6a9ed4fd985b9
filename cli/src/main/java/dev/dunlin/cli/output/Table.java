// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Aligned columns, two spaces apart, no frame. A column that holds only numbers is aligned right.
public final class Table {
    private static final String GAP = "  ";

    private final List<String> header;
    private final List<List<String>> rows = new ArrayList<>();

    public Table(String... header) {
        this.header = List.of(header);
    }

    /// Adds a row with as many cells as the header has.
    public Table row(Object... cells) {
        if (cells.length != header.size()) {
            throw new IllegalArgumentException(
                    cells.length + " cells for " + header.size() + " columns");
        }
        var row = new ArrayList<String>();
        for (Object cell : cells) {
            row.add(Words.printable(String.valueOf(cell)));
        }
        rows.add(row);
        return this;
    }

    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /// {@return the same table without these columns}
    public Table without(String... columns) {
        var kept =
                IntStream.range(0, header.size())
                        .filter(column -> !List.of(columns).contains(header.get(column)))
                        .boxed()
                        .toList();
        var table = new Table(kept.stream().map(header::get).toArray(String[]::new));
        rows.forEach(row -> table.row(kept.stream().map(row::get).toArray()));
        return table;
    }

    /// {@return the length of the longest line}
    public int width() {
        return render().lines().mapToInt(String::length).max().orElse(0);
    }

    /// {@return the table as text; every line ends with a line feed and has no trailing spaces}
    public String render() {
        var text = new StringBuilder();
        line(text, header);
        rows.forEach(row -> line(text, row));
        return text.toString();
    }

    private void line(StringBuilder text, List<String> cells) {
        var line = new StringBuilder();
        for (int column = 0; column < cells.size(); column++) {
            if (column > 0) {
                line.append(GAP);
            }
            String cell = cells.get(column);
            String padding = " ".repeat(width(column) - cell.length());
            line.append(isNumeric(column) ? padding + cell : cell + padding);
        }
        text.append(line.toString().stripTrailing()).append('\n');
    }

    private int width(int column) {
        int width = header.get(column).length();
        for (var row : rows) {
            width = Math.max(width, row.get(column).length());
        }
        return width;
    }

    private boolean isNumeric(int column) {
        return !rows.isEmpty()
                && rows.stream()
                        .map(row -> row.get(column))
                        .allMatch(cell ->
                                cell.equals("-")
                                        || (!cell.isEmpty()
                                                && cell.chars().allMatch(Character::isDigit)));
    }
}
