// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import java.util.Locale;

/// The ways in which a copy can differ from its source. Keys that have expired, or that an option such as `--match` excludes, are none.
///
/// Scripts name the kinds in `--accept`, so their names never change.
public enum OmissionKind {
    MODULE_KEYS(
            "keys and commands of modules that the target does not have",
            "delete them on the source"),
    MODULE_DATA("data that modules keep outside of keys", "drop it on the source"),
    MISSING_SLOTS("the slots that a partial backup lacks", "name a whole backup"),
    SETTINGS("settings and users", "allow +storedconfig|get +acl|list +config|get"),
    SOURCE_WRITES(
            "writes that the source took meanwhile",
            "stop all writers first, and import into an empty target"),
    UNCONFIRMED(
            "any writes that the source took meanwhile, because its INFO does not count them",
            "allow INFO commandstats on the source"),
    SOURCE_EVICTIONS("keys that the source has evicted meanwhile", "raise its maxmemory"),
    TARGET_EVICTIONS(
            "keys that the target has evicted to make room", "raise its maxmemory, or add shards"),
    BITFIELD_PADDING(
            "any zero bytes with which a failed BITFIELD has created or extended a string",
            "stop the clients that send BITFIELD first"),
    UNSCANNED_KEYS(
            "keys that SCAN does not return",
            "a proxy may scan only one of several shards, so name an address that shows them in CLUSTER NODES, or import the RDB files that the service exports"),
    HIDDEN_FUNCTIONS(
            "functions that FUNCTION DUMP does not return", "allow +function|dump on the source"),
    LIBRARY_VERSIONS(
            "all but one version of function libraries",
            "load the same version on all primaries of the source"),
    PENDING_ENTRIES(
            "pending entries or idempotent ids that XSETID has left above the last id of their stream",
            "acknowledge them on the source"),
    REPAIRS("the inconsistent parts of values that were repaired", "rewrite them on the source"),
    SHIFTED_TTLS(
            "the real TTLs of keys that an unfinished import has shifted by 1,100 years",
            "let that import finish, or if it was killed, run import --release-times on the servers that it wrote to"),
    LATE_FIELD_TTLS(
            "the part of field TTLs that lies after the year 4199", "shorten them on the source"),
    EARLY_FIELD_EXPIRY(
            "any fields of a logged RESTORE that have expired before the write that extends their TTL",
            "stop the writers, and import a snapshot"),
    LAST_COMMAND(
            "an incomplete last command or transaction",
            "copy the file again while its server does not write"),
    JSON_RESULTS(
            "the results of JSON writes that Redis 8.8 would compute differently, if any",
            "import a snapshot, or use --scan"),
    LATER_WRITES(
            "the later writes to these keys",
            "leave those keys out with --exclude, or use --only-missing instead of --merge"),
    /// A [Guess], like the next.
    UNMATCHED_PATTERNS("the keys that a mistyped option was meant for", "check the spelling"),
    HELD_BACKUP("the keys that only a held backup has", "name the backup that you want");

    private final String text;
    private final String remedy;

    OmissionKind(String text, String remedy) {
        this.text = text;
        this.remedy = remedy;
    }

    /// {@return what the copy lacks}
    public String text() {
        return text;
    }

    /// {@return how to get a copy without this omission} It never empties a target, because clients may have switched to it.
    public String remedy() {
        return remedy;
    }

    /// {@return its name in options and documents}
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
