// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.base.text.Phrase;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A node did not do what it was asked. Either it was not reached, or it answered with an error.
///
/// After [Reason#UNREACHABLE] and [Reason#TIMEOUT] the command may have been carried out anyway.
public final class NodeException extends Exception {
    /// What went wrong, as far as it matters for what to do next.
    public enum Reason {
        /// No connection, or it broke.
        UNREACHABLE(true),
        /// Connected, but no answer in time.
        TIMEOUT(true),
        /// An observer has stopped waiting, but the answer may still come.
        LATE(true),
        /// The reply makes no sense.
        MALFORMED(false),
        /// MIGRATE: a key exists at the target already.
        BUSY_KEY(false),
        /// MIGRATE: the source could not talk to the target, or lost it half-way.
        IO_ERROR(true),
        TRY_AGAIN(true),
        CLUSTER_DOWN(true),
        LOADING(true),
        /// The slot or key is at another node now.
        MOVED(true),
        /// It is a replica, or has become one.
        NOT_PRIMARY(true),
        /// It no longer owns the slot, or already does.
        OWNER_CHANGED(true),
        /// It does not know the node named in the command yet.
        UNKNOWN_NODE(true),
        /// It still holds keys of the slot it should give away.
        HOLDS_KEYS(true),
        /// An atomic slot migration has failed for a reason that may pass, such as a lost
        /// connection.
        MIGRATION_INTERRUPTED(true),
        /// The target of a migration has a replica that is not in sync.
        REPLICA_NOT_IN_SYNC(true),
        /// The target of a migration is at its memory limit, or would be.
        NO_ROOM(false),
        /// One key cannot migrate, however it is sent. The text names it.
        KEY_REFUSED(false),
        /// It wants a password, or does not allow the command.
        DENIED(false),
        /// Any other error; asking again would not help.
        OTHER(false);

        private final boolean transientFailure;

        Reason(boolean transientFailure) {
            this.transientFailure = transientFailure;
        }

        /// {@return whether reading the cluster's state again and retrying can help}
        public boolean isTransient() {
            return transientFailure;
        }

        /// {@return whether the target of a migration could not keep the keys, however they are
        /// sent}
        public boolean isRefusalOfTarget() {
            return this == NO_ROOM || this == KEY_REFUSED || this == REPLICA_NOT_IN_SYNC;
        }
    }

    /// What else is known about a failure. It is read from the node's reply once, because the message also has names of hosts and keys,
    /// which may contain any words.
    public enum Fact {
        /// The node accepted a connection, but did not answer its first command.
        HUNG,
        /// Nothing listens at the address.
        CONNECTION_REFUSED,
        /// The cluster was recovered without the node.
        DECLARED_LOST,
        /// Another node has the address now.
        REPLACED,
        BUSY_SCRIPT,
        BUSY_FUNCTION,
        /// The node runs, but cannot write its files.
        CANNOT_WRITE,
        /// The node runs, and loads its data.
        LOADS_DATA,
        WRONG_PASSWORD,
        NO_PASSWORD_SET,
        NO_PERMISSION,
        /// A replica without data refuses a forced failover.
        NO_DATA_SET,
        /// The source of a migration could not connect to its target.
        TARGET_NOT_REACHED,
        /// The message ends with the name of a key.
        NAMES_KEY
    }

    /// Failures of an atomic slot migration that every attempt would meet, in the words of Redis and Valkey: the target is another
    /// server or denies the commands, or a slot is open.
    private static final Pattern PERMANENT =
            Pattern.compile("SYNCSLOTS|syntax error|AUTH|NOPERM|manually");

    /// The same in Dunlin's words: the source is another server, or clients write faster than the keys are copied.
    private static final List<Phrase> PERMANENT_PHRASES =
            List.of(
                    Phrase.ONLY_FROM_OWN_KIND,
                    Phrase.TOO_MANY_CHANGES,
                    Phrase.TIMED_OUT_BEFORE_END,
                    Phrase.TIMED_OUT_AT_LONG_VALUES);

    private static final int KEY_BYTES_SHOWN = 128;

    private final HostPort node;
    private final Reason reason;
    private final String advice;
    private final Set<Fact> facts;

    public NodeException(HostPort node, Reason reason, String text, Fact... facts) {
        this(node, reason, text, "", Set.of(facts));
    }

    NodeException(HostPort node, Reason reason, String text, String advice) {
        this(node, reason, text, advice, Set.of());
    }

    NodeException(HostPort node, Reason reason, String text, String advice, Set<Fact> facts) {
        super(node + ": " + text);
        this.node = node;
        this.reason = reason;
        this.advice = advice;
        this.facts = facts;
    }

    static NodeException declaredLost(HostPort node) {
        return new NodeException(
                node,
                Reason.UNREACHABLE,
                "the cluster was recovered without this node",
                Fact.DECLARED_LOST);
    }

    public static NodeException replaced(HostPort node) {
        return new NodeException(
                node, Reason.UNREACHABLE, "another node has this address now", Fact.REPLACED);
    }

    /// {@return whether the cause of `e` is only that an observer has stopped waiting}
    public static boolean isLate(Exception e) {
        return e.getCause() instanceof NodeException cause && cause.reason == Reason.LATE;
    }

    /// {@return the exception for an error reply, with the reason that its text shows}
    public static NodeException replied(HostPort node, String text) {
        // A node that does not know AUTH or MIGRATE quotes their arguments, password included.
        int quoted = text.indexOf(", with args beginning with");
        String safe = quoted < 0 ? text : text.substring(0, quoted);
        Reason reason = reasonOf(withoutKey(safe));
        return new NodeException(
                node,
                reason,
                safe,
                reason == Reason.DENIED ? adviceWhenDenied(safe) : "",
                factsOf(safe));
    }

    /// {@return the exception for a failed atomic slot migration}
    ///
    /// @param text the message in CLUSTER GETSLOTMIGRATIONS
    public static NodeException migrationFailed(HostPort target, String text) {
        Reason reason;
        String cause = withoutKey(text);
        if (Phrase.VALUE_TOO_LONG.isIn(cause)) {
            reason = Reason.KEY_REFUSED;
        } else if (cause.contains("OOM")) {
            reason = Reason.NO_ROOM;
        } else if (Phrase.SLOW_TARGET_REPLICAS.isIn(cause)
                || Phrase.FAILED_TARGET_REPLICA.isIn(cause)) {
            reason = Reason.REPLICA_NOT_IN_SYNC;
        } else if (PERMANENT.matcher(cause).find()
                || PERMANENT_PHRASES.stream().anyMatch(phrase -> phrase.isIn(cause))) {
            reason = Reason.OTHER;
        } else {
            reason = Reason.MIGRATION_INTERRUPTED;
        }
        return new NodeException(target, reason, text, "", factsOf(text));
    }

    static Set<Fact> factsOf(String reply) {
        String text = withoutKey(reply);
        return Stream.of(Fact.values())
                .filter(fact ->
                        switch (fact) {
                            case HUNG, CONNECTION_REFUSED, DECLARED_LOST, REPLACED -> false;
                            case BUSY_SCRIPT -> text.contains("only call SCRIPT KILL");
                            case BUSY_FUNCTION -> text.contains("only call FUNCTION KILL");
                            case CANNOT_WRITE -> text.contains("MISCONF ");
                            case LOADS_DATA -> text.startsWith("LOADING ");
                            // The second is how Redis 5 says it.
                            case WRONG_PASSWORD ->
                                    text.contains("WRONGPASS")
                                            || text.contains("ERR invalid password");
                            case NO_PASSWORD_SET -> NodeLogin.isNotNeeded(text);
                            case NO_PERMISSION -> text.contains("NOPERM");
                            case NO_DATA_SET -> Phrase.NO_DATA_SET.isIn(text);
                            case TARGET_NOT_REACHED -> text.contains("connecting");
                            case NAMES_KEY -> Phrase.KEY.isIn(reply);
                        })
                .collect(Collectors.toUnmodifiableSet());
    }

    /// The name of a key may contain any of the words that decide the reason.
    private static String withoutKey(String text) {
        int key = text.indexOf(Phrase.KEY.toString());
        return key < 0 ? text : text.substring(0, key);
    }

    /// {@return whether a transfer broke off at the key that the text names} A server closes the connection if a request is too long.
    public boolean suspectsKey() {
        return (reason == Reason.IO_ERROR || reason == Reason.MIGRATION_INTERRUPTED)
                && shows(Fact.NAMES_KEY)
                && !shows(Fact.TARGET_NOT_REACHED);
    }

    /// {@return the same failure with a longer text, and with this advice unless it has its own}
    NodeException adding(String more, String otherwise) {
        return new NodeException(
                node,
                reason,
                text().substring((node + ": ").length()) + more,
                adviceOr(otherwise),
                facts);
    }

    /// {@return the same failure, for a caller that knows more about its reason}
    public NodeException as(Reason other) {
        return new NodeException(
                node, other, text().substring((node + ": ").length()), advice, facts);
    }

    /// {@return the same failure, with the name of the key that was sent}
    public NodeException naming(byte[] key) {
        String name =
                new String(key, 0, Math.min(key.length, KEY_BYTES_SHOWN), StandardCharsets.UTF_8)
                        .replaceAll("\\p{Cntrl}", " ");
        return new NodeException(
                node,
                reason,
                withoutKey(text()).substring((node + ": ").length()) + Phrase.KEY + name + "')",
                advice,
                Stream.concat(facts.stream(), Stream.of(Fact.NAMES_KEY))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    private static String adviceWhenDenied(String text) {
        if (text.contains("NOPERM")) {
            return "give the control plane's user the rights that docs/operate/control-plane.md lists";
        }
        if (text.contains("protected mode")) {
            return "give the node a password, and the control plane the same with --password-file FILE";
        }
        return "give the nodes' password with --password-file FILE (and --user NAME) to the control plane, to "
                + commandName("up")
                + ", or to a command with --seed";
    }

    private static Reason reasonOf(String text) {
        // MIGRATE wraps the error of the target, which is the cause.
        String cause = text;
        int wrapped = text.indexOf("Target instance replied with error: ");
        if (wrapped >= 0) {
            cause = text.substring(wrapped + "Target instance replied with error: ".length());
        }
        int space = cause.indexOf(' ');
        String code = (space < 0 ? cause : cause.substring(0, space)).toUpperCase(Locale.ROOT);
        return switch (code) {
            case "BUSYKEY" -> Reason.BUSY_KEY;
            case "OOM" -> Reason.NO_ROOM;
            case "IOERR" -> Reason.IO_ERROR;
            case "TRYAGAIN" -> Reason.TRY_AGAIN;
            case "CLUSTERDOWN", "NOREPLICAS" -> Reason.CLUSTER_DOWN;
            case "LOADING", "BUSY", "MASTERDOWN" -> Reason.LOADING;
            case "MOVED", "ASK" -> Reason.MOVED;
            case "READONLY", "UNBLOCKED" -> Reason.NOT_PRIMARY;
            case "NOAUTH", "NOPERM", "WRONGPASS", "DENIED" -> Reason.DENIED;
            default -> reasonOfSentence(cause);
        };
    }

    /// The literal sentences are those of Redis and Valkey, which a Dunlin node repeats.
    private static Reason reasonOfSentence(String text) {
        if (Phrase.VALUE_TOO_LONG.isIn(text)) {
            return Reason.KEY_REFUSED;
        }
        if (text.contains("Please use SETSLOT only with masters")
                || text.contains("Target node is not a master")
                || text.contains("I can only replicate a master")
                || Phrase.SEND_TO_PRIMARY.isIn(text)
                || text.contains("can only be used on primary nodes")) {
            return Reason.NOT_PRIMARY;
        }
        if (text.contains("I'm not the owner of hash slot")
                || text.contains("I'm already the owner of hash slot")
                || text.contains("Slots are not served by this node")
                || text.contains("Requested slots span multiple shards")) {
            return Reason.OWNER_CHANGED;
        }
        if (text.contains("I don't know about node")
                || text.contains("Unknown node")
                || text.contains("Unknown master")) {
            return Reason.UNKNOWN_NODE;
        }
        if (text.contains("Slot export in progress")
                || text.contains("Slot import in progress")
                || text.contains("I am already migrating slot")
                || Phrase.NOT_IN_SYNC_SET.isIn(text)
                || Phrase.TRY_AGAIN.ends(text)
                || Phrase.THEN_TRY_AGAIN.ends(text)) {
            return Reason.TRY_AGAIN;
        }
        if (text.contains("while I still hold keys")) {
            return Reason.HOLDS_KEYS;
        }
        return Reason.OTHER;
    }

    /// {@return the node that was asked}
    public HostPort node() {
        return node;
    }

    public Reason reason() {
        return reason;
    }

    public boolean shows(Fact fact) {
        return facts.contains(fact);
    }

    /// {@return whether retrying can help. It can after a wrong password, because a new one reaches
    /// nodes and control plane at different times}
    public boolean isTransient() {
        return reason.isTransient() || isWrongPassword();
    }

    /// {@return the command that ends the script with which the node is busy; empty if that is not the failure}
    public Optional<String> killCommand() {
        if (shows(Fact.BUSY_SCRIPT)) {
            return Optional.of("SCRIPT KILL");
        }
        return shows(Fact.BUSY_FUNCTION) ? Optional.of("FUNCTION KILL") : Optional.empty();
    }

    /// {@return whether a connection to the node was open, but no answer came}
    public boolean isHung() {
        return reason == Reason.TIMEOUT || reason == Reason.LATE || shows(Fact.HUNG);
    }

    /// {@return the message, or the same words for every node if the user lacks a right}
    ///
    /// @param right what the command needs, as in an ACL rule without the plus
    public String textOrMissingRight(String right) {
        return shows(Fact.NO_PERMISSION) ? "the nodes' user lacks +" + right : text();
    }

    boolean isWrongPassword() {
        return shows(Fact.WRONG_PASSWORD);
    }

    boolean wantsNoPassword() {
        return shows(Fact.NO_PASSWORD_SET);
    }

    /// {@return the next step, if the failure points to passwords, rights or certificates; else
    /// `otherwise`}
    public String adviceOr(String otherwise) {
        return advice.isEmpty() ? otherwise : advice;
    }

    public Advice adviceOr(Advice otherwise) {
        return advice.isEmpty() ? otherwise : Advice.of(advice);
    }

    /// {@return the message; never null}
    public String text() {
        return String.valueOf(getMessage());
    }
}
