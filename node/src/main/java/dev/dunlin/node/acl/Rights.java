// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import dev.dunlin.base.Invariant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a user logs in, and what it may do then. Rules are applied to a copy, so a wrong one changes nothing.
///
/// Thread: owned by the node's loop.
public final class Rights {
    private static final String SANITIZE = "sanitize-payload";

    private final PasswordHashes passwords;

    /// The first has the rules that are not in parentheses.
    private final List<Selector> selectors = new ArrayList<>();

    private boolean enabled;

    /// Only shown: payloads are always checked.
    private String payloadFlag = SANITIZE;

    /// For a user who may do nothing.
    ///
    /// @param allChannels whether a selector begins with all channels (`acl-pubsub-default`)
    Rights(boolean allChannels) {
        passwords = new PasswordHashes();
        selectors.add(new Selector(allChannels));
    }

    private Rights(Rights other) {
        passwords = other.passwords.copy();
        other.selectors.forEach(selector -> selectors.add(new Selector(selector)));
        enabled = other.enabled;
        payloadFlag = other.payloadFlag;
    }

    /// {@return the rights of the user `default` when it is not declared}
    static Rights everything(Catalog catalog) {
        try {
            Rights all =
                    new Rights(true).with(List.of("on", "nopass", "~*", "+@all"), catalog, true);
            all.payloadFlag = "";
            return all;
        } catch (RuleException e) {
            throw Invariant.broken("these rules are right", e);
        }
    }

    Rights with(List<String> words, Catalog catalog, boolean allChannels) throws RuleException {
        var changed = new Rights(this);
        for (String rule : RuleText.rules(words)) {
            try {
                if (rule.equalsIgnoreCase("reset")) {
                    changed = new Rights(allChannels);
                } else {
                    changed.apply(rule, catalog, allChannels);
                }
            } catch (RuleException e) {
                throw e.in(rule);
            }
        }
        return changed;
    }

    /// @param all none if no password is needed
    Rights withPasswords(List<String> all) {
        var changed = new Rights(this);
        changed.passwords.set(all);
        return changed;
    }

    /// {@return these rights, with only the logins that some rules allow too} Wrong rules are passed over, and no other rule changes anything.
    Rights withLoginsOf(List<String> words, Catalog catalog) {
        var allowed = new Rights(false);
        for (String word : words) {
            try {
                if (word.equalsIgnoreCase("reset")) {
                    allowed = new Rights(false);
                } else if (!word.startsWith("(")) {
                    allowed.apply(word, catalog, false);
                }
            } catch (RuleException _) {
                // Loading the same rules has reported the mistake.
            }
        }
        var narrowed = new Rights(this);
        narrowed.enabled &= allowed.enabled;
        narrowed.passwords.retain(allowed.passwords);
        return narrowed;
    }

    private void apply(String rule, Catalog catalog, boolean allChannels) throws RuleException {
        String lower = RuleText.lowerCase(rule);
        switch (lower) {
            case "" -> {}
            case "on", "off" -> enabled = lower.equals("on");
            case SANITIZE, "skip-" + SANITIZE -> payloadFlag = lower;
            case "nopass", "resetpass" -> passwords.reset(lower.equals("nopass"));
            case "clearselectors" -> selectors.subList(1, selectors.size()).clear();
            case String _ when "><#!".contains(rule.substring(0, 1)) -> passwords.apply(rule);
            case String _ when rule.startsWith("(") -> {
                var selector = new Selector(allChannels);
                for (String word : RuleText.words(rule.substring(1, rule.length() - 1))) {
                    selector.apply(word, catalog);
                }
                selectors.add(selector);
            }
            default -> selectors.getFirst().apply(rule, catalog);
        }
    }

    public boolean isEnabled() {
        return enabled;
    }

    public boolean needsPassword() {
        return !passwords.isOpen();
    }

    boolean accepts(String password) {
        return passwords.accepts(password) && enabled;
    }

    /// {@return why the request is not allowed, or null when it is}
    public @Nullable Denial check(Request request) {
        Denial closest = null;
        for (int i = 0; i < selectors.size(); i++) {
            Denial denial = selectors.get(i).check(request);
            if (denial == null) {
                return null;
            }
            closest = closest == null ? denial : closest.closer(denial);
        }
        return closest;
    }

    /// {@return whether the request is allowed even if it goes on to read keys that it does not name}
    public boolean readsAllKeys(Request request) {
        return selectors.stream()
                .anyMatch(selector -> selector.readsAllKeys() && selector.check(request) == null);
    }

    public List<Selector> selectors() {
        return Collections.unmodifiableList(selectors);
    }

    public List<String> flags() {
        return RuleText.words(
                (enabled ? "on " : "off ") + (passwords.isOpen() ? "nopass " : "") + payloadFlag);
    }

    public List<String> hashes() {
        return passwords.hashes();
    }

    /// {@return the rules that lead to these rights}
    List<String> rules() {
        List<String> rules = new ArrayList<>(flags());
        hashes().forEach(hash -> rules.add("#" + hash));
        rules.addAll(selectors.getFirst().rules());
        selectors.stream()
                .skip(1)
                .forEach(selector -> rules.add("(" + String.join(" ", selector.rules()) + ")"));
        return rules;
    }

    /// {@return roughly how much of the Java heap these rights take}
    long heapBytes() {
        String text = String.join(" ", rules());
        return 512L * selectors.size() + 128L * RuleText.words(text).size() + 2L * text.length();
    }
}
