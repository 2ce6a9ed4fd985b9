// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import dev.dunlin.node.testkit.Argument;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The syntax of each command, for [HugeRequests]. It comes from the documentation that COMMAND DOCS prints, or from a line here.
///
/// ```
/// [ a b ] optional    { a b } repeated    a|b one of them    # the number of repetitions
/// K key    S string    I integer    D number    ID stream id    P pattern    LEX bound of a range    VEC vector    LUA script    LIB library
/// PATH path in a document    JSON JSON text
/// ```
final class CommandShapes {
    /// A part of a command's arguments.
    sealed interface Shape {}

    record Word(String text) implements Shape {}

    record All(List<Shape> parts) implements Shape {}

    record OneOf(List<Shape> parts) implements Shape {}

    record Maybe(Shape part) implements Shape {}

    record Repeated(Shape part) implements Shape {}

    /// Commands whose documented syntax says too little to get past the first check.
    private static final String LINES =
            """
            acl|dryrun default get|mget { K }
            acl|setuser S { on|allkeys|+@all|-get|RULE }
            ardel,armget K { I }
            ardelrange K { I I }
            argetrange,arscan K 0|1000 I
            argrep K - + { EXACT|MATCH|GLOB|RE S } [ AND ] [ NOCASE ] [ WITHVALUES ]
            armset K { I S }
            arop K 0 I SUM|MAX|XOR|USED
            arring,arset K I { S }
            bf.add,bf.exists,cf.add,cf.addnx,cf.count,cf.del,cf.exists,delifeq,vrem,vgetattr,vismember K S
            bf.card,bf.debug,bf.info,cf.compact,cf.debug,cf.info,cms.info,topk.info,digest,vcard,vdim,vinfo K
            bf.insert K [ CAPACITY I ] [ ERROR D ] [ EXPANSION I ] ITEMS { S }
            bf.loadchunk,cf.loadchunk K I S
            bf.madd,bf.mexists,cf.mexists,cms.query,topk.add,topk.count,topk.query K { S }
            bf.reserve NEW 0.01|0.5|1e-300 I [ EXPANSION I ]
            bf.scandump,cf.scandump K I
            bitfield K { SET|INCRBY u8|i64 I I }
            bitfield_ro K { GET u8|i64 I }
            bitop AND|OR|XOR|NOT NEW { K }
            cf.insert,cf.insertnx K [ CAPACITY I ] ITEMS { S }
            cf.reserve NEW I [ BUCKETSIZE I ] [ MAXITERATIONS I ] [ EXPANSION I ]
            client|capa { S }
            client|durability ON|OFF
            cluster|migration IMPORT|STATUS|CANCEL { I I }
            cluster|slot-load [ MEMORY ]
            trimslots RANGES # { I I }
            storedconfig|apply,storedconfig|check S
            hotkeys|start METRICS 2 CPU NET [ COUNT I ] [ DURATION I ] [ SAMPLE I ] [ SLOTS # { I } ]
            client|import-source OFF|S
            client|kill { id 999999999 }
            client|no-touch ON|OFF
            client|pause 1 WRITE|ALL
            client|setinfo LIB-NAME|LIB-VER S
            client|tracking ON BCAST { PREFIX S }
            clusterscan 0|S [ MATCH P ] [ COUNT I ]
            cms.incrby K { S I }
            cms.initbydim NEW I I
            cms.initbyprob NEW D D
            cms.merge K # { K }
            command|docs,command|info { get|set|S }
            command|getkeys,command|getkeysandflags mset|del|eval { K S }
            commandlog|get I slow|large-request|large-reply
            commandlog|len,commandlog|reset slow|large-request|large-reply
            config|get { P }
            config|set { slowlog-max-len|acllog-max-len|tracking-table-max-keys|masteruser|S I|S }
            debug DIGEST-VALUE|OBJECT K
            delex K [ IFEQ|IFNE|IFDEQ S ]
            eval,eval_ro LUA 1 K I { S }
            fcall,fcall_ro echo|S 0 { S }
            function|load REPLACE LIB
            geoadd K { 1|2.5 1|2.5 S }
            georadius,georadius_ro K 1 1 D km [ WITHCOORD ] [ COUNT I ] [ ASC ] [ STORE NEW ]
            geosearch K FROMLONLAT 1 1 BYRADIUS D km [ ASC ] [ COUNT I ] [ WITHCOORD WITHDIST ]
            geosearchstore NEW K FROMLONLAT 1 1 BYRADIUS D km [ COUNT I ]
            hexpire,hpexpire,hexpireat,hpexpireat K I FIELDS # { S }
            hgetex K [ EX|PX|PXAT I ] FIELDS # { S }
            hpersist,httl,hpttl,hexpiretime,hpexpiretime,hgetdel K FIELDS # { S }
            hsetex K [ EX|PX I ] FIELDS # { S S }
            increx K [ BYINT I ] [ LBOUND I ] [ UBOUND I ] [ SATURATE ] [ EX I ]
            json.arrappend K PATH { JSON }
            json.arrindex K PATH JSON [ I I ]
            json.arrinsert K PATH 0|I { JSON }
            json.arrlen,json.clear,json.del,json.forget,json.objkeys,json.objlen K PATH
            json.arrpop K PATH I
            json.arrtrim K PATH I I
            json.debug MEMORY K PATH
            json.get K [ INDENT S ] { PATH }
            json.merge,json.strappend K PATH JSON
            json.mget { K } PATH
            json.mset { K $ JSON }
            json.numincrby,json.nummultby,json.numpowby K PATH I|D
            json.resp,json.strlen,json.toggle,json.type K PATH
            json.set K PATH JSON [ EX I ]
            migrate 127.0.0.1 PEER EMPTY 0 1000 COPY KEYS { K }
            msetex # { K S } [ EX I ]
            script|load LUA
            script|show S
            sort,sort_ro K [ BY nosort|P ] [ LIMIT I I ] [ GET #|P ] [ ALPHA ] [ STORE NEW ]
            tdigest.add,tdigest.cdf,tdigest.quantile,tdigest.rank,tdigest.revrank K { D }
            tdigest.byrank,tdigest.byrevrank K { I }
            tdigest.create NEW [ COMPRESSION I ]
            tdigest.info,tdigest.max,tdigest.min,tdigest.reset K
            tdigest.merge NEW # { K } [ COMPRESSION I ]
            tdigest.trimmed_mean K 0.1 0.9
            topk.incrby K { S I }
            topk.list K [ WITHCOUNT ]
            topk.reserve NEW I [ I I 0.9 ]
            vadd K|NEW [ REDUCE I ] VEC S [ NOQUANT|BIN ] [ EF I ] [ SETATTR S ] [ M I ]
            vemb K S [ RAW ]
            vlinks K S [ WITHSCORES ]
            vrandmember K [ I ]
            vrange K - + [ I ]
            vsetattr K S S
            vsim K VEC [ WITHSCORES ] [ COUNT I ] [ EF I ] [ FILTER FILTERTEXT ] [ FILTER-EF I ] [ TRUTH ]
            waitaof 0|1 I I
            xack K group { ID }
            xackdel K group [ KEEPREF|DELREF|ACKED ] IDS # { ID }
            xadd K [ IDMP S S ] [ MAXLEN|MINID [ ~ ] I ] * { S S }
            xautoclaim K group S 0 0 [ COUNT I ] [ JUSTID ]
            xclaim K group S 0 { ID } [ FORCE ] [ JUSTID ]
            xdelex K [ KEEPREF|DELREF|ACKED ] IDS # { ID }
            xgroup|create K S 0|$ [ MKSTREAM ]
            xidmprecord K S S ID
            xnack K group SILENT|FAIL IDS # { ID } [ FORCE ]
            xinfo|stream K [ FULL [ COUNT I ] ]
            xpending K group [ - + I ]
            xrange K - + [ COUNT I ]
            xreadgroup GROUP group S [ COUNT I ] [ MAXCOUNT|MAXSIZE I ] [ BLOCK I ] [ NOACK ] STREAMS { K } { >|>|0 }
            xrevrange K + - [ COUNT I ]
            xtrim K MAXLEN|MINID [ ~ ] I [ DELREF|ACKED ]
            zrange K 0|I -1|I [ REV ] [ WITHSCORES ]
            zrangestore NEW K 0|I -1|I
            """;

    private final Map<String, Shape> shapes = new HashMap<>();

    CommandShapes() {
        Argument.documented()
                .forEach((name, syntax) -> shapes.put(name, new All(shapes(syntax.arguments()))));
        for (String line : LINES.lines().toList()) {
            Iterator<String> words = List.of(line.split(" ", -1)).iterator();
            String names = words.next();
            Shape shape = parse(words);
            for (String name : names.split(",", -1)) {
                shapes.put(name, shape);
            }
        }
    }

    /// {@return null for a command that has neither documentation nor a line here}
    @Nullable Shape of(String command) {
        return shapes.get(command);
    }

    private static Shape parse(Iterator<String> words) {
        List<Shape> parts = new ArrayList<>();
        while (words.hasNext()) {
            String word = words.next();
            if (word.equals("]") || word.equals("}")) {
                break;
            }
            parts.add(
                    switch (word) {
                        case "[" -> new Maybe(parse(words));
                        case "{" -> new Repeated(parse(words));
                        default ->
                                new OneOf(
                                        List.of(word.split("\\|", -1)).stream()
                                                .<Shape>map(Word::new)
                                                .toList());
                    });
        }
        return new All(parts);
    }

    private static List<Shape> shapes(List<Argument> arguments) {
        return arguments.stream().map(CommandShapes::argument).toList();
    }

    private static Shape argument(Argument argument) {
        String name = argument.name();
        Shape shape =
                switch (argument.type()) {
                    case "key" ->
                            new Word(
                                    name.startsWith("dest") || name.equals("newkey") ? "NEW" : "K");
                    case "integer", "unix-time" -> new Word(name.equals("numkeys") ? "#" : "I");
                    case "double" -> new Word("D");
                    case "pattern" -> new Word("P");
                    case "pure-token" -> new All(List.of());
                    case "oneof" -> new OneOf(shapes(argument.parts()));
                    case "block" -> new All(shapes(argument.parts()));
                    default ->
                            new Word(
                                    switch (name) {
                                        case "id", "last-id" -> "ID";
                                        case "min", "max" -> "LEX";
                                        case "group", "groupname" -> "group";
                                        default -> "S";
                                    });
                };
        boolean repeatsToken = argument.repeatsToken();
        if (argument.repeats() && !repeatsToken) {
            shape = new Repeated(shape);
        }
        String token = argument.token();
        if (!token.isEmpty()) {
            shape = new All(List.of(new Word(token.toLowerCase(java.util.Locale.ROOT)), shape));
        }
        shape = repeatsToken ? new Repeated(shape) : shape;
        return argument.isOptional() ? new Maybe(shape) : shape;
    }
}
