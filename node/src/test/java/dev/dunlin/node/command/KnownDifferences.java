// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.number.ScoreText;
import dev.dunlin.node.config.Version;
import dev.dunlin.testkit.Words;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Where our replies may differ from those of the server beside us, and why; everything else must be equal byte for byte.
///
/// Dunlin answers as Redis 7.2 does, unless a thing exists only later. So beside 7.0 it is the newer one, and beside other servers
/// often the older one.
@SuppressWarnings("UnnecessaryLambda") // As values they fit into the table.
final class KnownDifferences {
    /// How many milliseconds apart the two servers may run the same command.
    private static final long CLOCK_MS = 2000;

    private static final String NUMBER = "-?[0-9]+(\\.[0-9]+)?(e[-+][0-9]+)?";

    private static final Predicate<Peer> ANY = peer -> true;
    private static final Predicate<Peer> REDIS_7_0 = peer -> peer.redis() < 702;
    private static final Predicate<Peer> VALKEY = Peer::isValkey;
    private static final Predicate<Peer> REDIS = peer -> !peer.isValkey();
    private static final Predicate<Peer> REDIS_8 = peer -> peer.redis() >= 800;
    private static final Predicate<Peer> REDIS_8_8 = peer -> peer.redis() >= 808;
    private static final Predicate<Peer> LATER = peer -> peer.redis() > 702 || peer.isValkey();

    /// Says whether two different replies to one command are a known difference.
    @FunctionalInterface
    private interface Rule {
        boolean accepts(List<String> command, Reply ours, Reply theirs);
    }

    /// One known difference: which servers have it, the commands, and how the replies may differ.
    private record Known(Predicate<Peer> beside, String commands, Rule rule) {}

    // spotless:off
    private static final List<Known> ALL = List.of(
            // Chance, clocks and what is inside a server; no server is right or wrong here.
            // The order of a hash table is not defined. That of a listpack is, and is compared at the end of each run.
            new Known(ANY, "keys hkeys hvals smembers sinter sunion sdiff spop", (c, o, t) -> o.hasSameElements(t, 1)),
            new Known(ANY, "hgetall", (c, o, t) -> o.hasSameElements(t, 2)),
            new Known(ANY, "scan hscan sscan zscan", KnownDifferences::acceptableScan),
            new Known(ANY, "hrandfield randomkey srandmember zrandmember", (c, o, t) -> sameShape(o, t)),
            // The servers read their clocks one after the other.
            new Known(ANY, "ttl expiretime", (c, o, t) -> within(o, t, CLOCK_MS / 1000)),
            new Known(ANY, "pttl pexpiretime", (c, o, t) -> within(o, t, CLOCK_MS)),
            new Known(ANY, "httl hexpiretime", (c, o, t) -> allWithin(o, t, CLOCK_MS / 1000)),
            new Known(ANY, "hpttl hpexpiretime", (c, o, t) -> allWithin(o, t, CLOCK_MS)),
            new Known(ANY, "time lastsave", (c, o, t) -> o.type() == t.type()),
            // Each server prints its own version.
            new Known(ANY, "lolwut", (c, o, t) -> o.text().replace(Version.REDIS, "").equals(t.text().replaceAll("7\\.0\\.\\d+", ""))),
            // Stored distances: about one sine in a thousand is rounded differently than by glibc.
            new Known(ANY, "zrange", (c, o, t) -> c.get(1).matches(GeoGenerator.TARGETS) && sameNumbers(o, t)),
            new Known(ANY, "memory", (c, o, t) -> o.type() == ':' && t.type() == ':' && o.integer() > 0),
            // Which commands were slow, and how slow, differs between the servers.
            new Known(ANY, "latency slowlog", (c, o, t) -> o.type() == t.type() && !o.isError()),
            new Known(ANY, "debug", KnownDifferences::acceptableDebug),
            new Known(ANY, "command", KnownDifferences::acceptableCommand),
            new Known(ANY, "object", KnownDifferences::acceptableObject),
            new Known(ANY, "exec", (c, o, t) -> acceptableExec(o, t)),
            new Known(ANY, "hello", (c, o, t) -> o.type() == t.type() && sameGreeting(o, t)),
            new Known(ANY, "client", KnownDifferences::acceptableClient),
            new Known(ANY, "xpending xgroup xinfo", (c, o, t) -> o.type() == t.type() && StreamDifferences.acceptable(c, o, t)),

            // What 7.2 changed; Dunlin does as 7.2.
            // All arguments are checked before the key is looked up, so there is an error even without such a key.
            new Known(REDIS_7_0, "bitcount bitpos", (c, o, t) -> o.isError() && (t.type() == ':' || t.text().startsWith("WRONGTYPE"))),
            // 7.0 accepts the lowest possible rank, which cannot be negated, and then counts from the wrong end.
            new Known(REDIS_7_0, "lpos", (c, o, t) -> hasRankWithoutOpposite(c) && o.text().contains("value must between -9223372036854775807 and")),
            // Since WITHSCORE was added, one more argument is allowed.
            new Known(REDIS_7_0, "zrank zrevrank", (c, o, t) -> c.size() >= 4 && t.text().toLowerCase(Locale.ROOT).contains("wrong number")),
            new Known(REDIS_7_0, "xread xreadgroup", (c, o, t) -> o.text().startsWith("ERR Unbalanced") && t.text().startsWith("ERR Unbalanced")),
            new Known(REDIS_7_0, "hello", (c, o, t) -> o.text().replace("HELLO <proto>", "HELLO").equals(t.text())),
            // Scores are the shortest text that is the same number, not seventeen digits.
            new Known(REDIS_7_0, "bz* z* geo* exec", (c, o, t) -> sameScores(o, t)),
            // Scripts may use BLOCK, which does not wait there.
            new Known(REDIS_7_0, "xread xreadgroup", (c, o, t) -> t.text().contains("not allowed with BLOCK option from scripts")),

            // 7.0 miscounts a group's `entries-read` and `lag` when unread entries are trimmed or deleted; Dunlin counts as Redis 8.8.
            new Known(REDIS_7_0, "xinfo", (c, o, t) -> StreamDifferences.sameButMiscounted(c, o, t)),

            // What later servers changed; Dunlin does as 7.2.
            // They refuse a cursor that is not a plain number, such as an empty one.
            new Known(LATER, "scan hscan sscan zscan", (c, o, t) -> t.text().equals("ERR invalid cursor") && !cursor(c).matches("0|[1-9][0-9]{0,18}")),
            // But a cursor may begin with a space.
            new Known(LATER, "scan hscan sscan zscan", (c, o, t) -> o.text().equals("ERR invalid cursor") && cursor(c).startsWith(" ")),
            // Not all of their scores are the shortest text. A small sorted set has no -0, and they make one large as soon as a ZADD has
            // too many elements.
            new Known(LATER, "bz* z* exec", (c, o, t) -> sameDoubles(o, t)),
            new Known(LATER, "zscan", (c, o, t) -> sameMembers(o, t)),
            new Known(LATER, "object", (c, o, t) -> o.string().equals("listpack") && t.string().equals("skiplist")),
            // Numbers may no longer begin with a space or a plus, and not be hexadecimal.
            new Known(LATER, "z* geo* hincrbyfloat incrbyfloat", (c, o, t) -> t.text().matches("ERR .*(not a .*float|numeric).*") && c.stream().anyMatch(KnownDifferences::isOddNumber)),
            // They read a client's name up to the first zero byte.
            new Known(LATER, "client hello", (c, o, t) -> o.text().startsWith("ERR Client names cannot") && c.stream().anyMatch(word -> word.startsWith("\0"))),
            new Known(LATER, "lrem", (c, o, t) -> c.get(2).equals("" + Long.MIN_VALUE) && t.text().startsWith("ERR value is out of range")),
            // Their users may have one more flag, and in Valkey databases.
            new Known(LATER, "acl", (c, o, t) -> o.toString().equals(t.toString().replaceAll(", \\$\"sanitize-payload\"| sanitize-payload|, \\$\"databases\", \\$\"alldbs\"| alldbs", ""))),
            // DEBUG DIGEST writes scores in another way.
            new Known(LATER, "debug", (c, o, t) -> c.get(1).toLowerCase(Locale.ROOT).startsWith("digest") && hasSortedSet(c)),
            // Texts of errors and of help; beside 7.0 ours are compared.
            new Known(LATER, "multi watch", (c, o, t) -> o.isError() && t.text().contains("not allowed inside a transaction")),
            new Known(LATER, "xread", (c, o, t) -> o.text().startsWith("ERR Unbalanced") && t.text().startsWith("ERR Unbalanced")),
            new Known(LATER, "object xinfo xgroup memory command slowlog latency client pubsub", (c, o, t) -> c.size() == 2 && c.get(1).equalsIgnoreCase("help") && t.elements().size() > 1),
            new Known(LATER, "lolwut", (c, o, t) -> true),
            new Known(ANY, "command", (c, o, t) -> c.size() > 1 && c.get(1).matches("(?i)docs|info") && o.type() == t.type() && o.elements().size() == t.elements().size()),
            // Coordinates are the shortest text that is the same number.
            new Known(REDIS_8, "geo*", (c, o, t) -> sameNumbers(o, t)),
            // LSET takes only the lower half of an index for a small list, and changes the element there.
            new Known(LATER, "lset", (c, o, t) -> o.text().equals("ERR index out of range") && t.text().equals("OK") && c.get(2).length() > 9),
            // Trimming with DELREF or ACKED is logged as XDEL here, and so also remembers the highest deleted id.
        new Known(REDIS_8,   "xinfo",                                            (c, o, t) -> c.size() > 2 && c.get(2).startsWith("trimmed") && StreamDifferences.sameButLag(o, StreamDifferences.withoutUnused(t, o))),
        // Valkey counts a group's lag in another way after entries were deleted.
        new Known(VALKEY,    "xinfo",                                            (c, o, t) -> StreamDifferences.sameButLag(o, t)),
        // Up to which length a string is stored together with its key.
            new Known(LATER, "object", (c, o, t) -> Set.of("raw", "embstr", "int").containsAll(List.of(o.string(), t.string())) && !t.string().equals("int")),
            // Whether a list that has become short is compact again depends on how its elements were spread, and whether a set is that was
            // copied from a hash table, on the order of that table.
            new Known(LATER, "object", (c, o, t) -> Set.of("listpack", "quicklist").containsAll(List.of(o.string(), t.string())) || (o.string().equals("hashtable") && t.string().equals("listpack"))),
            // Small hashes have an encoding of their own if fields have times.
            new Known(LATER, "object", (c, o, t) -> o.string().equals("listpack") && t.string().equals("listpackex")),
            // A condition for the whole key exists only in Valkey.
            new Known(REDIS_8, "hsetex", (c, o, t) -> t.text().matches("(?i)ERR unknown argument: (nx|xx)")),
            // RedisJSON 2.8 names the path and the found type in its errors. The parsers have their own texts.
            new Known(ANY, "json.*", (c, o, t) -> o.text().equals(t.text().replaceFirst("Path '.*' does", "Path does")
                    .replaceFirst(" but found .*", ""))
                    && o.isError()),
            new Known(ANY, "json.*", (c, o, t) -> o.text().contains(" at line 1 ") && t.text().contains(" at line 1 ")),
            // The last digit may differ.
            new Known(REDIS_8, "tdigest.*", (c, o, t) -> sameNumbers(o, t)),
            // The text of the error for a filter that is too large depends on the version of RedisBloom.
            new Known(REDIS_8, "cf.reserve", (c, o, t) -> o.text().equals("Could not create filter") && t.text().endsWith("to create filter")),

                        // The error for an unknown command without arguments ends after its name.
            new Known(REDIS_8_8, "*", (c, o, t) -> t.isError() && o.text().equals(t.text() + ", with args beginning with: ")),
            // XINFO STREAM has the fields for XADD IDMP and XNACK even if the stream does not use them.
        new Known(REDIS_8_8, "xinfo",                                            (c, o, t) -> o.type() == t.type() && StreamDifferences.acceptable(c, o, StreamDifferences.withoutUnused(t, o))),
        // The servers read their clocks one after the other.
        new Known(REDIS_8_8, "xreadgroup",                                       (c, o, t) -> StreamDifferences.sameClaims(o, t)),
        // Most fields describe how a server stores the array.
        new Known(REDIS_8_8, "arinfo",                                           (c, o, t) -> o.type() == t.type() && o.elements().size() == t.elements().size() && withoutLayout(o).equals(withoutLayout(t))),
        // Redis rounds each decimal fraction to a binary one; Dunlin computes with the decimal ones.
        new Known(REDIS_8_8, "arop",                                             (c, o, t) -> c.get(4).matches("(?i)sum|min|max") && sameSum(o, t)),
        // They delete a key whose new time is over, where Redis 7 and Dunlin keep it until somebody looks for it.
            new Known(VALKEY.or(REDIS_8_8), "dbsize", (c, o, t) -> o.type() == ':' && t.type() == ':' && o.integer() > t.integer()),
            // So such a key does not count as changed for WATCH.
            new Known(VALKEY.or(REDIS_8_8), "exec", (c, o, t) -> o.elements().isEmpty() && !o.isError() && !o.equals(t)),

            // Only Valkey, and Dunlin, combine all filters and take several ids.
            new Known(REDIS, "client", (c, o, t) -> c.size() > 4 && c.get(1).matches("(?i)list|kill") && t.text().equals("ERR syntax error")),

            // Only Valkey, and Dunlin, let the end of the range be left out.
            new Known(REDIS, "bitcount", (c, o, t) -> c.size() == 3 && t.text().contains("syntax error")),

            // What only Valkey changed; Dunlin does as Redis 7.2.
            // It says that a password is needed before it looks at the rest of a command.
            new Known(VALKEY, "*", (c, o, t) -> o.isError() && t.text().startsWith("NOAUTH")),
            // To a script it names the subcommand that does not exist.
            new Known(VALKEY, "*", (c, o, t) -> o.text().startsWith("ERR Unknown Redis command") && t.text().startsWith("ERR unknown subcommand")),
            // It checks the arguments of CLIENT in another order.
            new Known(VALKEY, "client", (c, o, t) -> c.size() > 2 && c.get(1).matches("(?i)kill|list|pause|unblock") && t.isError() && (o.isError() || t.text().startsWith("ERR client-id"))),
            // It does not see that there are too many.
            new Known(VALKEY, "client", (c, o, t) -> c.size() > 4 && o.text().matches(".*wrong number of arguments for '(PAUSE|UNBLOCK)'.*")),
                        // It refuses NX or XX after IFEQ, which Redis 8.8 takes, and MSETEX has its own texts.
            new Known(VALKEY, "set", (c, o, t) -> t.text().equals("ERR syntax error") && c.stream().dropWhile(word -> !word.equalsIgnoreCase("ifeq")).anyMatch(word -> word.matches("(?i)nx|xx"))),
            new Known(VALKEY, "msetex", (c, o, t) -> o.text().matches("ERR (invalid numkeys value|wrong number of key-value pairs)") && t.text().matches("ERR (invalid numkeys value or out of range|syntax error)")),
            // The unit is checked first.
            new Known(VALKEY, "bitcount", (c, o, t) -> o.isError() && t.isError()),
            // The time is checked before the key is looked up.
            new Known(VALKEY, "getex", (c, o, t) -> t.text().matches("ERR (invalid expire time|value is not an integer).*")),
            new Known(VALKEY, "scan", (c, o, t) -> t.text().startsWith("ERR unknown type name")),
            // Its error also names BYPOLYGON.
            new Known(VALKEY, "geosearch geosearchstore", (c, o, t) -> o.text().startsWith("ERR exactly one of BYRADIUS") && t.text().startsWith("ERR exactly one of BYRADIUS")),
            // MULTI or WATCH inside MULTI spoils the transaction.
            new Known(VALKEY, "exec", (c, o, t) -> t.text().startsWith("EXECABORT")),
            // It checks the arguments in another order and has its own texts; it also takes XX together with GT or LT.
            new Known(VALKEY, "hexpire hpexpire hexpireat hpexpireat hpersist httl hpttl hexpiretime hpexpiretime hgetex hsetex hgetdel", (c, o, t) -> o.isError() && (t.isError() || o.text().matches(".*FIELDS.*|ERR Multiple condition.*"))),
            // It has no upper limit for the time of a field; Redis 7.4 and Dunlin allow 46 bits.
            new Known(VALKEY, "hexpire hpexpire hexpireat hpexpireat hgetex hsetex", (c, o, t) -> o.text().startsWith("ERR invalid expire time")),
            // A negative offset of LIMIT counts as 0, where there are no elements otherwise.
            new Known(VALKEY, "zrangebylex zrevrangebylex zrangebyscore zrevrangebyscore zrange", (c, o, t) -> o.type() == '*' && o.elements().isEmpty() && c.stream().anyMatch("limit"::equalsIgnoreCase)),
            new Known(VALKEY, "zrangestore", (c, o, t) -> o.text().equals("0") && c.stream().anyMatch("limit"::equalsIgnoreCase)),
            // Small hashes with times are tables.
            new Known(VALKEY, "object", (c, o, t) -> o.string().equals("listpackex") && t.string().equals("hashtable")),
            new Known(VALKEY, "geo*", (c, o, t) -> o.text().contains("could not decode requested") && t.text().endsWith("does not exist")));
    // spotless:on

    private final List<Known> known;
    private final Map<String, List<Known>> ofCommand = new HashMap<>();

    KnownDifferences(Peer peer) {
        known = ALL.stream().filter(entry -> entry.beside.test(peer)).toList();
    }

    /// {@return whether two replies to one command are equal, apart from known differences}
    boolean acceptable(List<String> command, Reply ours, Reply theirs) {
        return ours.equals(theirs)
                || ofCommand.computeIfAbsent(command.getFirst(), this::find).stream()
                        .anyMatch(entry -> entry.rule.accepts(command, ours, theirs));
    }

    private List<Known> find(String command) {
        String name = command.toLowerCase(Locale.ROOT);
        return known.stream().filter(entry -> names(entry.commands, name)).toList();
    }

    private static boolean names(String commands, String name) {
        return Arrays.stream(commands.split(" ", -1))
                .anyMatch(each ->
                        each.endsWith("*")
                                ? name.startsWith(each.substring(0, each.length() - 1))
                                : name.equals(each));
    }

    /// {@return whether it is an LPOS that only a later Redis refuses, before it looks up the key}
    static boolean hasRankWithoutOpposite(List<String> command) {
        return command.getFirst().equalsIgnoreCase("lpos") && command.contains("" + Long.MIN_VALUE);
    }

    private static String cursor(List<String> command) {
        int at = command.getFirst().equalsIgnoreCase("scan") ? 1 : 2;
        return command.size() > at ? command.get(at) : "";
    }

    static boolean isOddNumber(String word) {
        return word.matches("(?i)\\(?([ +]|[-+]?0x).*");
    }

    private static boolean hasSortedSet(List<String> command) {
        return command.size() == 2
                || command.stream()
                        .skip(2)
                        .anyMatch(key -> key.matches("(z|lex|plain|g|t|k1)\\w*"));
    }

    private static boolean allWithin(Reply ours, Reply theirs, long tolerance) {
        if (ours.type() != theirs.type() || ours.elements().size() != theirs.elements().size()) {
            return false;
        }
        for (int i = 0; i < ours.elements().size(); i++) {
            Reply our = ours.elements().get(i);
            Reply their = theirs.elements().get(i);
            if (!our.equals(their) && !within(our, their, tolerance)) {
                return false;
            }
        }
        return !ours.elements().isEmpty();
    }

    /// Elements are compared by their form, because the queued commands are not known here.
    private static boolean acceptableExec(Reply ours, Reply theirs) {
        if (ours.type() != theirs.type()
                || ours.elements().size() != theirs.elements().size()
                || ours.elements().isEmpty()) {
            return false;
        }
        for (int i = 0; i < ours.elements().size(); i++) {
            Reply our = ours.elements().get(i);
            Reply their = theirs.elements().get(i);
            if (!our.equals(their)
                    && !(our.type() == ':' && their.type() == ':')
                    && !sameScores(our, their)
                    && !sameGreeting(our, their)
                    && !sameClients(our, their)
                    && !isHelp(our, their)) {
                return false;
            }
        }
        return true;
    }

    /// The version and the client's id differ, as does the server's name beside Valkey, and the modules that are built in.
    private static boolean sameGreeting(Reply ours, Reply theirs) {
        if (ours.elements().size() != 14 || theirs.elements().size() != 14) {
            return false;
        }
        for (int i = 0; i < 14; i++) {
            Reply their = theirs.elements().get(i);
            boolean free = i == 3 || i == 7 || their.string().equals("valkey") || i == 13;
            if (free
                    ? ours.elements().get(i).type() != their.type()
                    : !ours.elements().get(i).equals(their)) {
                return false;
            }
        }
        return true;
    }

    private static boolean acceptableClient(List<String> command, Reply ours, Reply theirs) {
        if (ours.type() != theirs.type()) {
            return false;
        }
        return switch (command.size() < 2 ? "" : command.get(1).toLowerCase(Locale.ROOT)) {
            case "id" -> ours.type() == ':';
            case "info", "list" -> sameClients(ours, theirs);
            case "help" -> isHelp(ours, theirs);
            default -> false;
        };
    }

    /// Ours also has the lines of newer subcommands; ConnectionDifferentialTest checks them in detail.
    private static boolean isHelp(Reply ours, Reply theirs) {
        return !theirs.elements().isEmpty() && ours.elements().containsAll(theirs.elements());
    }

    /// Fields about a server's internals differ, and later versions added some.
    private static boolean sameClients(Reply ours, Reply theirs) {
        return ours.string().contains("id=")
                && clientFields(ours.string()).equals(clientFields(theirs.string()));
    }

    private static String clientFields(String lines) {
        return lines.replaceAll(
                        " (lib-name|lib-ver|capa|watch|io-thread|tot-net-in|tot-net-out|tot-cmds|wait|wait-ms|omem-\\w+|read-events|avg-pipeline-\\S+?)=\\S*",
                        "")
                .replaceAll(
                        "\\b(id|addr|laddr|fd|age|idle|qbuf|qbuf-free|argv-mem|multi-mem|rbs|rbp|obl|oll|omem"
                                + "|tot-mem)=\\S+",
                        "$1=?")
                // RESET of 7.0 does not reset NO-EVICT; that of 7.2 does.
                .replace("flags=e ", "flags=N ")
                .replace("flags=xe ", "flags=x ")
                // Inside EXEC we count the replies so far as waiting to be sent to the client.
                .replace("events=rw", "events=r");
    }

    private static boolean acceptableScan(List<String> command, Reply ours, Reply theirs) {
        if (ours.elements().size() != 2 || theirs.elements().size() != 2) {
            return false;
        }
        // The servers hash differently, so the steps of an iteration return different elements.
        boolean pairs =
                command.getFirst().matches("(?i)[hz]scan")
                        && command.stream().noneMatch("novalues"::equalsIgnoreCase);
        int group = pairs ? 2 : 1;
        boolean ofKeys = command.getFirst().equalsIgnoreCase("scan");
        boolean fromStart = command.get(ofKeys ? 1 : 2).matches("(?s)[-+]?0*(\0.*)?");
        Reply cursor = ours.elements().getFirst();
        boolean complete =
                cursor.equals(theirs.elements().getFirst()) && cursor.string().equals("0");
        return !fromStart
                || !complete
                || ours.elements().get(1).hasSameElements(theirs.elements().get(1), group);
    }

    /// {@return whether a ZSCAN has returned the same members with the same numbers}
    private static boolean sameMembers(Reply ours, Reply theirs) {
        return ours.elements().size() == 2
                && theirs.elements().size() == 2
                && ours.elements().getFirst().equals(theirs.elements().getFirst())
                && scores(ours.elements().get(1)).equals(scores(theirs.elements().get(1)));
    }

    /// {@return the scores of a ZSCAN by member, without the format in which a server writes them}
    private static Map<String, Double> scores(Reply members) {
        Map<String, Double> scores = new HashMap<>();
        for (int i = 0; i < members.elements().size(); i += 2) {
            double score = Double.parseDouble(infinite(members.elements().get(i + 1).string()));
            // There is no -0 in a small sorted set of later servers.
            scores.put(members.elements().get(i).string(), score + 0.0);
        }
        return scores;
    }

    private static String infinite(String score) {
        return score.replace("inf", "Infinity");
    }

    /// {@return whether replies are the same except for the format of scores: the shortest text
    /// since 7.2, seventeen digits in 7.0}
    private static boolean sameScores(Reply ours, Reply theirs) {
        if (ours.type() != theirs.type() || ours.elements().size() != theirs.elements().size()) {
            return false;
        }
        for (int i = 0; i < ours.elements().size(); i++) {
            if (!sameScores(ours.elements().get(i), theirs.elements().get(i))) {
                return false;
            }
        }
        String their = theirs.string();
        return ours.text().equals(theirs.text())
                || (their.matches(NUMBER)
                        && ours.string().equals(shortest(Double.parseDouble(their))));
    }

    /// {@return whether replies are the same except for numbers that are equal, and of which ours are not longer}
    private static boolean sameDoubles(Reply ours, Reply theirs) {
        if (ours.type() != theirs.type() || ours.elements().size() != theirs.elements().size()) {
            return false;
        }
        for (int i = 0; i < ours.elements().size(); i++) {
            if (!sameDoubles(ours.elements().get(i), theirs.elements().get(i))) {
                return false;
            }
        }
        String our = ours.string();
        String their = theirs.string();
        return our.equals(their)
                || (our.matches(NUMBER)
                        && their.matches(NUMBER)
                        && our.length() <= their.length()
                        && Double.parseDouble(our) == Double.parseDouble(their));
    }

    private static String shortest(double score) {
        return new String(ScoreText.of(score), ISO_8859_1);
    }

    /// {@return whether replies are the same except for the last digits of numbers}
    private static boolean sameNumbers(Reply ours, Reply theirs) {
        if (ours.type() != theirs.type() || ours.elements().size() != theirs.elements().size()) {
            return false;
        }
        for (int i = 0; i < ours.elements().size(); i++) {
            if (!sameNumbers(ours.elements().get(i), theirs.elements().get(i))) {
                return false;
            }
        }
        if (ours.text().equals(theirs.text())) {
            return true;
        }
        if (!ours.string().matches(NUMBER) || !theirs.string().matches(NUMBER)) {
            return false;
        }
        double our = Double.parseDouble(ours.string());
        double their = Double.parseDouble(theirs.string());
        // Ours may have been written with seventeen decimals.
        return Math.abs(our - their) <= Math.max(4 * Math.ulp(their), 1e-17);
    }

    private static boolean sameShape(Reply ours, Reply theirs) {
        if (ours.type() != theirs.type()) {
            return false;
        }
        if (ours.type() != '*') {
            return ours.type() == '$' && !ours.text().equals("nil") && !theirs.text().equals("nil");
        }
        return ours.elements().size() == theirs.elements().size()
                && ours.elements().stream()
                        .map(Reply::type)
                        .toList()
                        .equals(theirs.elements().stream().map(Reply::type).toList());
    }

    private static boolean within(Reply ours, Reply theirs, long tolerance) {
        return ours.type() == ':'
                && theirs.type() == ':'
                && ours.integer() >= 0
                && theirs.integer() >= 0
                && Math.abs(ours.integer() - theirs.integer()) <= tolerance;
    }

    /// Addresses, reference counts and sizes on disk differ between the servers.
    private static boolean acceptableDebug(List<String> command, Reply ours, Reply theirs) {
        return command.size() > 1
                && command.get(1).equalsIgnoreCase("object")
                && ours.text()
                        .replaceAll("^Value at:0x[0-9a-f]+ .*", "Value")
                        .equals(theirs.text().replaceAll("^Value at:0x[0-9a-f]+ .*", "Value"));
    }

    /// Each server lists names in the order of its own table. In 7.0 GETKEYS needs a command with arguments, later the name alone
    /// is enough, so the errors for a name alone differ.
    private static boolean acceptableCommand(List<String> command, Reply ours, Reply theirs) {
        if (ours.type() != theirs.type()) {
            return false;
        }
        if (command.size() == 1) {
            // Each server lists its own commands.
            return ours.type() == '*';
        }
        if (command.get(1).toLowerCase(Locale.ROOT).startsWith("getkeys")) {
            return command.size() == 3 && ours.isError() && theirs.isError();
        }
        return ours.hasSameElements(theirs, 1);
    }

    /// Redis 7.2 stores small sets that contain more than integers as listpacks. Its SADD chooses the first encoding by the
    /// number of arguments, even if they name the same member twice.
    private static boolean newerSetEncoding(String ours, String theirs) {
        return (ours.equals("listpack") && Set.of("hashtable", "intset").contains(theirs))
                || (ours.equals("hashtable") && theirs.equals("intset"));
    }

    private static boolean acceptableObject(List<String> command, Reply ours, Reply theirs) {
        if (ours.type() != theirs.type() || command.size() < 2) {
            return false;
        }
        return switch (command.get(1).toLowerCase(Locale.ROOT)) {
            // In Redis all keys share the objects of small integers, and so their last access.
            case "idletime" -> within(ours, theirs, Integer.MAX_VALUE);
            // Redis stores the result of INCRBYFLOAT as text, even if it is an integer, until it is
            // saved or replicated. So it says `embstr` where we say `int`, and does not share the
            // object. COPY of a shared integer creates an object that is not shared.
            case "encoding" ->
                    Set.of("int", "embstr").containsAll(List.of(ours.string(), theirs.string()))
                            || newerSetEncoding(ours.string(), theirs.string())
                            // Since 7.2 small lists are listpacks; in 7.0 all lists are quicklists.
                            || (ours.string().equals("listpack")
                                    && theirs.string().equals("quicklist"));
            case "refcount" ->
                    Set.of("1", "" + Integer.MAX_VALUE)
                            .containsAll(List.of(ours.text(), theirs.text()));
            default -> false;
        };
    }

    private static boolean sameSum(Reply ours, Reply theirs) {
        if (!ours.string().matches(NUMBER) || !theirs.string().matches(NUMBER)) {
            return false;
        }
        double sum = Double.parseDouble(ours.string());
        return Math.abs(sum - Double.parseDouble(theirs.string()))
                <= 1e-12 * Math.max(1, Math.abs(sum));
    }

    private static Reply withoutLayout(Reply arrayInfo) {
        return StreamDifferences.without(
                arrayInfo,
                Set.of(
                        Words.of(
                                "slices directory-size super-dir-entries slice-size dense-slices sparse-slices avg-dense-size"
                                        + " avg-dense-fill avg-sparse-size")));
    }
}
