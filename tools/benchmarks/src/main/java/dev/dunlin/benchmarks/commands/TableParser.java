// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Reads the table of one family: `data` headings with the steps that fill a server, and `on` headings with cases.
///
/// Thread: one; each object reads once.
final class TableParser {
    private static final String LABEL = "  # ";

    private final String family;
    private final Map<String, Data> dataSets = new LinkedHashMap<>();
    private final List<Case> cases = new ArrayList<>();

    /// The data sets that the last headings have named.
    private List<Data> current = new ArrayList<>();

    private boolean inCases;

    /// The steps that the last `data` headings share.
    private List<Step> filling = new ArrayList<>();

    /// @throws IllegalArgumentException with the line that is malformed
    TableParser(String family, String table) {
        this.family = family;
        for (String line : table.replaceAll("\\\\\n +", "").lines().toList()) {
            try {
                read(line);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        family + ": " + e.getMessage() + " in: " + line.strip(), e);
            }
        }
    }

    List<Data> dataSets() {
        return List.copyOf(dataSets.values());
    }

    /// {@return the cases, with those of one data set next to each other}
    List<Case> cases() {
        return dataSets.values().stream()
                .flatMap(data -> cases.stream().filter(each -> each.data().equals(data)))
                .toList();
    }

    private void read(String line) {
        if (line.isBlank() || line.strip().startsWith("#")) {
            return;
        }
        if (line.startsWith(" ")) {
            if (inCases) {
                addCases(line.strip());
            } else {
                filling.addAll(StepParser.parse(line.strip()));
            }
            return;
        }
        List<String> words = List.of(line.split(" +"));
        List<String> rest = words.subList(1, words.size());
        switch (words.getFirst()) {
            case "data" -> addData(rest);
            case "on" -> {
                current = rest.stream().map(this::named).toList();
                inCases = true;
            }
            default -> throw new IllegalArgumentException("a heading begins with data or on");
        }
    }

    private Data named(String name) {
        Data data = dataSets.get(name);
        if (data == null) {
            throw new IllegalArgumentException("no data set " + name);
        }
        return data;
    }

    private void addData(List<String> words) {
        if (inCases || !filling.isEmpty()) {
            filling = new ArrayList<>();
        }
        inCases = false;
        int size = 1;
        int keys = 1;
        String encoding = "";
        Set<Data.Trait> traits = EnumSet.noneOf(Data.Trait.class);
        for (String word : words.subList(1, words.size())) {
            String value = word.substring(word.indexOf('=') + 1);
            switch (word.substring(0, word.indexOf('=') + 1)) {
                case "n=" -> size = Integer.parseInt(value);
                case "keys=" ->
                        keys = value.equals("n") ? Data.AS_MANY_AS_SIZE : Integer.parseInt(value);
                case "encoding=" -> encoding = value;
                default -> traits.add(Data.Trait.valueOf(word.toUpperCase(Locale.ROOT)));
            }
        }
        var data = new Data(family, words.getFirst(), size, keys, encoding, traits, filling);
        if (dataSets.put(data.name(), data) != null) {
            throw new IllegalArgumentException("a second data set of this name");
        }
    }

    private void addCases(String line) {
        int split = line.indexOf(LABEL);
        String text = split < 0 ? line : line.substring(0, split);
        List<Step> steps = StepParser.parse(text.replaceAll(" @(new|linear)\\b", ""));
        String label =
                split < 0
                        ? steps.stream()
                                .filter(step -> !step.aside())
                                .map(Step::text)
                                .collect(joining(" ; "))
                        : line.substring(split + LABEL.length());
        if (steps.stream().allMatch(Step::aside)) {
            throw new IllegalArgumentException("no step is measured");
        }
        for (Data data : current) {
            cases.add(
                    new Case(
                            data, label, steps, text.contains(" @new"), text.contains(" @linear")));
        }
    }
}
