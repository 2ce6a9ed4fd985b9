// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.build.UpgradeRules;
import dev.dunlin.controlplane.nodeclient.NodeException;
import java.util.Optional;

/// A change was refused before it started. Nothing has happened to the cluster.
public final class Refused extends Exception {
    /// Why, for programs.
    public enum Code {
        /// The request itself makes no sense.
        INVALID,
        /// No such node, plan or workflow.
        NOT_FOUND,
        /// The state of the cluster does not allow this.
        PRECONDITION,
        /// A node would get more data than its memory limit allows.
        NO_ROOM,
        /// The cluster has changed since the plan was made.
        STALE_PLAN,
        /// Another workflow is running.
        BUSY,
        /// No node answers.
        UNREACHABLE,
        /// The nodes want a password that the control plane does not have.
        DENIED
    }

    private final Code code;
    private final transient Advice next;

    public Refused(Code code, String text, String next) {
        this(code, text, Advice.of(next));
    }

    public Refused(Code code, String text, Advice next) {
        super(text);
        this.code = code;
        this.next = next;
    }

    public Code code() {
        return code;
    }

    /// {@return what to do next; never empty}
    public Advice advice() {
        return next;
    }

    /// {@return the same as plain text} To pass it on, use [#advice].
    public String nextCommand() {
        return next.text();
    }

    /// {@return the message; never null}
    public String text() {
        return String.valueOf(getMessage());
    }

    /// Throws if [UpgradeRules] have given a reason.
    public static void ifTooOld(Optional<String> refusal) throws Refused {
        if (refusal.isPresent()) {
            throw new Refused(Code.PRECONDITION, refusal.get(), UpgradeRules.WAY);
        }
    }

    public static Refused denied(NodeException e) {
        return new Refused(
                Code.DENIED,
                "a node refuses the control plane: " + e.text(),
                e.adviceOr(clusterctl("check")));
    }
}
