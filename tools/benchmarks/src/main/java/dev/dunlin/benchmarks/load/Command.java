// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.load;

import static dev.dunlin.benchmarks.load.Word.Value.VALUE;
import static dev.dunlin.benchmarks.load.Word.number;
import static dev.dunlin.benchmarks.load.Word.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A load that the generator can send, and what a correct reply looks like. Tests
/// that redis-benchmark also has are named as there.
///
/// A key that changes has 16 bytes: a prefix of four and the key's number in twelve digits. Loads that need different
/// types use different keys. In a load that removes elements, every other request adds one, so that they never run out.
// spotless:off
public enum Command {
    // name            replies  keys loaded by     requests
    PING              ("+",     null,              request("PING")),
    PING_INLINE       ("+",     null,              request("PING")),
    SET               ("+",     "SET",             request("SET", number("key:"), VALUE)),
    /// A missing key is a failure, because the keys are loaded first.
    GET               ("$",     "SET",             request("GET", number("key:"))),
    INCR              (":",     "INCR",            request("INCR", number("ctr:"))),
    /// Ten keys.
    MSET              ("+",     "SET",             tenKeys()),
    /// Ten fields to a hash.
    HSET              (":",     "HSET",            request("HSET", new Word.TenthOfNumber("hsh:"), new Word.LastDigit("field"), VALUE)),
    LPUSH             (":",     null,              request("LPUSH", "lpush", VALUE)),
    RPUSH             (":",     null,              request("RPUSH", "rpush", VALUE)),
    LPOP              (":$",    "FILL_LPOP",       request("RPUSH", "lpop", VALUE), request("LPOP", "lpop")),
    RPOP              (":$",    "FILL_RPOP",       request("LPUSH", "rpop", VALUE), request("RPOP", "rpop")),
    SADD              (":",     null,              request("SADD", "sadd", number("elm:"))),
    SPOP              (":$",    "FILL_SPOP",       request("SADD", "spop", number("elm:")), request("SPOP", "spop")),
    ZADD              (":",     "ZADD",            request("ZADD", "zset", number(""), number("elm:"))),
    ZPOPMIN           (":*",    "FILL_ZPOPMIN",    request("ZADD", "zpopmin", number(""), number("elm:")), request("ZPOPMIN", "zpopmin")),
    LRANGE_100        ("*",     "FILL_LRANGE",     request("LRANGE", "lrange", "0", "99")),
    XADD              ("$",     null,              request("XADD", "xadd", "MAXLEN", "~", "1000000", "*", "field", VALUE)),
    PUBLISH_1         (":",     null,              request("PUBLISH", Command.CHANNEL, VALUE)),
    PUBLISH_100       (":",     null,              request("PUBLISH", Command.CHANNEL, VALUE)),
    PUBLISH_1000      (":",     null,              request("PUBLISH", Command.CHANNEL, VALUE)),

    /// What a client of Redis sends to have a write synced on the primary and on a replica.
    /// A replica reports its offset before it syncs, and unasked only once a second. After WAIT it has synced, so WAITAOF need not wait for that.
    SET_WAITAOF       ("+:*",   "SET",             request("SET", number("key:"), VALUE), request("WAIT", "1", "0"), request("WAITAOF", "1", "1", "0")),
    /// The same promise, from one wait that all clients share: see [SharedWait].
    SET_SHARED_WAITAOF("+",     "SET",             request("SET", number("key:"), VALUE)),
    /// What a package for exactly-once writes sends.
    SET_ONCE          ("+",     "SET",             request("ONCE", "SEQ", new Word.Sequence(), "SET", number("key:"), VALUE)),
    /// What a cache gets: nine GET for each SET with a TTL, on keys with a Zipf distribution.
    MIXED             ("+$",    null,              mostlyReads()),

    FILL_JSON         ("+",     null,              request("JSON.SET", number("doc:"), "$", Word.Value.DOCUMENT)),
    FILL_LPOP         (":",     null,              request("RPUSH", "lpop", VALUE)),
    FILL_RPOP         (":",     null,              request("RPUSH", "rpop", VALUE)),
    FILL_SPOP         (":",     null,              request("SADD", "spop", number("elm:"))),
    FILL_ZPOPMIN      (":",     null,              request("ZADD", "zpopmin", number(""), number("elm:"))),
    FILL_SETS         (":",     null,              request("SADD", new Word.TenthOfNumber("set:"), new Word.LastDigit("member"))),
    FILL_BIG_SET      (":",     null,              request("SADD", "big set", number("elm:"))),
    FILL_OTHER_SET    (":",     null,              request("SADD", "other set", number("elm:"))),
    FILL_BIG_HASH     (":",     null,              request("HSET", "big hash", number("fld:"), VALUE)),
    FILL_BIG_LIST     (":",     null,              request("RPUSH", "big list", number("elm:"))),
    FILL_STREAM       ("$",     null,              request("XADD", "stream", "*", "field", VALUE)),
    FILL_LRANGE       (":",     null,              request("LPUSH", "lrange", VALUE));
    // spotless:on

    /// What PUBLISH sends to.
    static final String CHANNEL = "channel";

    private final String replyTypes;
    private final @Nullable String loader;

    @SuppressWarnings("ImmutableEnumChecker") // Made by List.of from records.
    private final List<Request> requests;

    Command(String replyTypes, @Nullable String loader, Request... requests) {
        this.replyTypes = replyTypes;
        this.loader = loader;
        this.requests = List.of(requests);
    }

    /// One request of a load.
    record Request(List<Word> words) {
        Request {
            words = List.copyOf(words);
        }
    }

    private static Request request(Object... words) {
        List<Word> request = new ArrayList<>();
        for (Object word : words) {
            request.add(word instanceof Word each ? each : text((String) word));
        }
        return new Request(request);
    }

    private static Request[] mostlyReads() {
        var requests = new Request[10];
        Arrays.fill(requests, request("GET", number("key:")));
        requests[0] = request("SET", number("key:"), VALUE, "EX", "60");
        return requests;
    }

    private static Request tenKeys() {
        List<Word> request = new ArrayList<>();
        request.add(text("MSET"));
        for (int i = 0; i < 10; i++) {
            request.add(number("key:"));
            request.add(VALUE);
        }
        return new Request(request);
    }

    /// {@return the requests, which are sent in turn}
    List<Request> requests() {
        return requests;
    }

    /// {@return the first bytes that a correct reply can have}
    String replyTypes() {
        return replyTypes;
    }

    /// {@return whether a reply is one value of the workload's length}
    boolean answersValue() {
        return this == GET;
    }

    /// {@return whether requests are plain lines instead of arrays}
    boolean isInline() {
        return this == PING_INLINE;
    }

    /// {@return whether it is only a part of other tests, such as filling their keys}
    public boolean isAuxiliary() {
        return name().startsWith("FILL_")
                || this == SET_WAITAOF
                || this == SET_SHARED_WAITAOF
                || this == SET_ONCE
                || this == MIXED;
    }

    /// {@return whether the length of values makes no difference to it}
    public boolean isValueless() {
        return requests.stream().noneMatch(request -> request.words().contains(VALUE))
                && this != GET;
    }

    /// {@return the command that fills the keys which this one works on, or null when it needs none}
    public @Nullable Command loader() {
        return loader == null ? null : valueOf(loader);
    }

    /// {@return how many clients listen to what it publishes}
    int subscribers() {
        return switch (this) {
            case PUBLISH_1 -> 1;
            case PUBLISH_100 -> 100;
            case PUBLISH_1000 -> 1000;
            default -> 0;
        };
    }

    /// {@return the name on the command line}
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
