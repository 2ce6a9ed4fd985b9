// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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
        int[] widths = IntStream.range(0, header.size()).map(this::width).toArray();
        List<Boolean> numeric =
                IntStream.range(0, header.size()).mapToObj(this::isNumeric).toList();
        var text = new StringBuilder();
        Stream.concat(Stream.of(header), rows.stream())
                .forEach(cells -> {
                    var line = new StringJoiner(GAP);
                    for (int column = 0; column < cells.size(); column++) {
                        String cell = cells.get(column);
                        String padding = " ".repeat(widths[column] - cell.length());
                        line.add(numeric.get(column) ? padding + cell : cell + padding);
                    }
                    text.append(line.toString().stripTrailing()).append('\n');
                });
        return text.toString();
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
