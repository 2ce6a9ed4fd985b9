// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.view;

import static dev.dunlin.cli.output.Document.map;

import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.Configuration;
import dev.dunlin.controlplane.v1.ConfigurationItem;
import dev.dunlin.controlplane.v1.ConfigurationVersion;
import dev.dunlin.controlplane.v1.ItemKind;
import dev.dunlin.controlplane.v1.ItemVariant;
import dev.dunlin.controlplane.v1.Workflow;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The stored configuration and its history, for people and for programs.
public final class ConfigurationView {
    private static final int NODES_NAMED_MAX = 2;

    private ConfigurationView() {}

    public static String render(Configuration configuration) {
        var table = new Table("KIND", "NAME", "STORED", "NODES", "VALUE NOW");
        for (ConfigurationItem item : configuration.getItemsList()) {
            // Nodes print the rules of a user in their own way, and a library has no short form.
            String stored =
                    !item.hasStored()
                            ? "no"
                            : item.getKind() == ItemKind.ITEM_KIND_SETTING
                                    ? quoted(item.getStored())
                                    : "yes";
            for (ItemVariant variant : item.getVariantsList()) {
                table.row(
                        kind(item),
                        item.getName(),
                        stored,
                        item.getVariantsCount() == 1 ? "all" : nodes(variant.getAddressesList()),
                        variant.hasValue() ? quoted(variant.getValue()) : "(missing)");
            }
            if (item.getVariantsCount() == 0) {
                table.row(kind(item), item.getName(), stored, "-", "(not readable)");
            }
        }
        boolean oneKind =
                configuration.getItemsList().stream()
                                .map(ConfigurationItem::getKind)
                                .distinct()
                                .count()
                        == 1;
        return (table.isEmpty() ? "" : (oneKind ? table.without("KIND") : table).render())
                + (configuration.getVersion() == 0
                        ? "Nothing is stored yet.\n"
                        : "The stored configuration has version "
                                + configuration.getVersion()
                                + ".\n")
                + (configuration.getUnansweredCount() == 0
                        ? ""
                        : "Warning: no answer from "
                                + nodes(configuration.getUnansweredList())
                                + "\n");
    }

    private static String quoted(String value) {
        return value.isEmpty() ? "\"\"" : value;
    }

    private static String nodes(List<String> addresses) {
        return addresses.size() <= NODES_NAMED_MAX
                ? String.join(" ", addresses)
                : addresses.getFirst() + " +" + (addresses.size() - 1) + " more";
    }

    private static String kind(ConfigurationItem item) {
        return item.getKind().name().replace("ITEM_KIND_", "").toLowerCase(Locale.ROOT);
    }

    public static Map<String, Object> document(Configuration configuration) {
        var document =
                Document.list(
                        "Configuration",
                        configuration.getItemsList().stream()
                                .map(ConfigurationView::item)
                                .toList());
        document.put(
                "metadata",
                map(
                        "version",
                        configuration.getVersion(),
                        "unanswered",
                        List.copyOf(configuration.getUnansweredList())));
        return document;
    }

    private static Map<String, Object> item(ConfigurationItem item) {
        var row = map("kind", kind(item), "name", item.getName());
        if (item.hasStored()) {
            row.put("stored", item.getStored());
        }
        row.put(
                "variants",
                item.getVariantsList().stream()
                        .map(variant ->
                                variant.hasValue()
                                        ? map(
                                                "value",
                                                variant.getValue(),
                                                "nodes",
                                                List.copyOf(variant.getAddressesList()))
                                        : map("nodes", List.copyOf(variant.getAddressesList())))
                        .toList());
        return row;
    }

    public static String render(List<ConfigurationVersion> versions) {
        var table = new Table("VERSION", "TIME", "BY", "CHANGES");
        for (ConfigurationVersion version : versions) {
            Workflow workflow = version.getWorkflow();
            table.row(
                    version.getVersion(),
                    Words.time(workflow.getEndedMs()),
                    workflow.getCaller(),
                    version.getChanges()
                            + (workflow.getReason().isEmpty()
                                    ? ""
                                    : " (" + workflow.getReason() + ")"));
        }
        return table.isEmpty() ? "no changes\n" : table.render();
    }

    public static Map<String, Object> document(List<ConfigurationVersion> versions) {
        return Document.list(
                "ConfigurationVersionList",
                versions.stream()
                        .map(version ->
                                map(
                                        "version",
                                        version.getVersion(),
                                        "timeMs",
                                        version.getWorkflow().getEndedMs(),
                                        "caller",
                                        version.getWorkflow().getCaller(),
                                        "reason",
                                        version.getWorkflow().getReason(),
                                        "changes",
                                        version.getChanges(),
                                        "workflow",
                                        version.getWorkflow().getId()))
                        .toList());
    }
}
