// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.view;

import static dev.dunlin.cli.output.Document.map;
import static dev.dunlin.cli.output.Document.rounded;

import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.UserLoad;
import dev.dunlin.controlplane.v1.UserLoads;
import java.util.Map;
import java.util.stream.Collectors;

/// The load of ACL users, for people and for programs.
final class UserLoadView {
    private UserLoadView() {}

    /// {@return the table and its notes; empty if there are none}
    static String render(UserLoads users) {
        var table = new Table("USER", "CPU", "OPS/S", "IN/S", "OUT/S", "DENIED/S");
        for (UserLoad user : users.getBusiestList()) {
            table.row(
                    LoadView.name(user.getName()),
                    Words.percent(user.getCpu()),
                    Math.round(user.getCommands()),
                    LoadView.rate(user.getBytesIn()),
                    LoadView.rate(user.getBytesOut()),
                    // A single denial must not round to none.
                    (long) Math.ceil(user.getDenials()));
        }
        return (table.isEmpty() ? "" : table.render())
                + (users.getOmitted() == 0
                        ? ""
                        : "and " + Words.count(users.getOmitted(), "more user") + "\n")
                + users.getUnavailableList().stream()
                        .map(sentence -> "Note: " + Words.printable(sentence) + "\n")
                        .collect(Collectors.joining());
    }

    static Map<String, Object> status(UserLoads users) {
        return map(
                "users",
                users.getBusiestList().stream().map(UserLoadView::row).toList(),
                "usersOmitted",
                users.getOmitted(),
                "usersUnavailable",
                users.getUnavailableList().stream().toList());
    }

    private static Map<String, Object> row(UserLoad user) {
        return map(
                "user",
                Document.bytes(user.getName()),
                "cpu",
                user.getCpu(),
                "opsPerSecond",
                rounded(user.getCommands()),
                "bytesInPerSecond",
                rounded(user.getBytesIn()),
                "bytesOutPerSecond",
                rounded(user.getBytesOut()),
                "denialsPerSecond",
                user.getDenials());
    }
}
