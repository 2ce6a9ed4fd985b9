// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

/// Reads one field of INFO.
public final class InfoField {
    private InfoField() {}

    /// {@return the argument of INFO that shows the field}
    ///
    /// Tests mostly poll the fields of replication. All sections would take a node that has just started several times as long.
    public static String section(String field) {
        return field.matches("role|master_\\w+|connected_slaves|slave_repl_offset")
                ? "replication"
                : "everything";
    }

    /// {@return the value of the field in a reply of INFO, empty when there is none}
    public static String value(String info, String field) {
        return info.lines()
                .filter(line -> line.startsWith(field + ":"))
                .map(line -> line.substring(field.length() + 1).strip())
                .findFirst()
                .orElse("");
    }
}
