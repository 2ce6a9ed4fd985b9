// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// What keeps unknown nodes off a node's cluster bus (ADR 120). INFO shows the first that applies.
public enum BusProtection {
    /// The secret that the stored configuration names.
    STORED_SECRET,
    /// The secret in a file of the operator.
    OWN_SECRET,
    TLS,
    /// Only peers on a loopback address are accepted.
    LOOPBACK,
    NONE;

    public static final String FIELD = "bus_protection";

    /// The field of INFO that says whether any user needs a password.
    public static final String PASSWORD_FIELD = "password_set";

    /// {@return empty for Redis, Valkey and 1.3.0, which cannot be given a secret}
    public static Optional<BusProtection> of(Map<String, String> info) {
        return Stream.of(values()).filter(each -> each.text().equals(info.get(FIELD))).findAny();
    }

    public static boolean hasPassword(Map<String, String> info) {
        return "1".equals(info.get(PASSWORD_FIELD));
    }

    public boolean isShownIn(Map<String, String> info) {
        return text().equals(info.get(FIELD));
    }

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
