// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

/// A rule that cannot be applied. The message is Redis's reason and has no password in it.
public final class RuleException extends Exception {
    static final String SYNTAX = "Syntax error";
    static final String UNKNOWN_NAME = "Unknown command or category name in ACL";

    private final String rule;

    RuleException(String reason) {
        this(reason, "");
    }

    RuleException(String reason, String rule) {
        super(reason, null, false, false);
        this.rule = rule;
    }

    /// {@return what ACL SETUSER tells the client; it may quote a password}
    public String reply() {
        return rule.isEmpty()
                ? reason()
                : "Error in ACL SETUSER modifier '" + rule + "': " + reason();
    }

    /// {@return the problem as a log may show it}
    String withoutSecrets() {
        return reason().equals(UNKNOWN_NAME)
                ? "Error in applying operation '" + rule + "': " + reason()
                : reason();
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
