// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The sections of INFO, in the order in which they are printed.
public enum InfoSection {
    SERVER("Server"),
    CLIENTS("Clients"),
    MEMORY("Memory"),
    PERSISTENCE("Persistence"),
    STATS("Stats"),
    REPLICATION("Replication"),
    CPU("CPU"),
    HOTKEYS("Hotkeys"),
    MODULES("Modules"),
    COMMANDSTATS("Commandstats"),
    ERRORSTATS("Errorstats"),
    LATENCYSTATS("Latencystats"),
    STALLS("Stalls"),
    CLUSTER("Cluster"),
    KEYSPACE("Keyspace"),
    KEYSIZES("Keysizes"),
    USERSTATS("Userstats"),
    DENIALS("Denials");

    private static final Set<InfoSection> ON_DEMAND = Set.of(COMMANDSTATS, LATENCYSTATS, STALLS);

    /// These name users, and people paste `INFO everything` into bug reports.
    private static final Set<InfoSection> ONLY_BY_NAME = Set.of(USERSTATS, DENIALS);

    private final String title;

    InfoSection(String title) {
        this.title = title;
    }

    /// {@return the section's title as it is printed}
    public String title() {
        return title;
    }

    /// {@return the sections that INFO prints for these arguments; unknown names are ignored}
    public static Set<InfoSection> of(List<String> arguments) {
        if (arguments.isEmpty()) {
            return defaults();
        }
        Set<InfoSection> sections = EnumSet.noneOf(InfoSection.class);
        for (String argument : arguments) {
            switch (argument.toLowerCase(Locale.ROOT)) {
                case "default" -> sections.addAll(defaults());
                case "all", "everything" -> sections.addAll(all());
                case "module_list" -> sections.add(MODULES);
                case String name -> {
                    for (InfoSection section : values()) {
                        if (section.name().equalsIgnoreCase(name)) {
                            sections.add(section);
                        }
                    }
                }
            }
        }
        return sections;
    }

    private static Set<InfoSection> all() {
        return EnumSet.complementOf(EnumSet.copyOf(ONLY_BY_NAME));
    }

    private static Set<InfoSection> defaults() {
        Set<InfoSection> sections = all();
        sections.removeAll(ON_DEMAND);
        return sections;
    }
}
