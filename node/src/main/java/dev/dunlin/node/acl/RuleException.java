// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

/// A rule that cannot be applied. The message is Redis's reason and has no password in it.
public final class RuleException extends Exception {
    static final String SYNTAX = "Syntax error";

    private final String rule;

    /// Whether the rule names a command or a category, and so has no password in it.
    private final boolean isUnknownName;

    RuleException(String reason) {
        this(reason, "", false);
    }

    private RuleException(String reason, String rule, boolean isUnknownName) {
        super(reason, null, false, false);
        this.rule = rule;
        this.isUnknownName = isUnknownName;
    }

    static RuleException unknownName() {
        return new RuleException("Unknown command or category name in ACL", "", true);
    }

    /// {@return the same problem, with the rule that has it}
    RuleException in(String rule) {
        return new RuleException(reason(), rule, isUnknownName);
    }

    /// {@return what ACL SETUSER tells the client; it may quote a password}
    public String reply() {
        return rule.isEmpty()
                ? reason()
                : "Error in ACL SETUSER modifier '" + rule + "': " + reason();
    }

    /// {@return the problem as a log may show it}
    String withoutSecrets() {
        return isUnknownName ? "Error in applying operation '" + rule + "': " + reason() : reason();
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
