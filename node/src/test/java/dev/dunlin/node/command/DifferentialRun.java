// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/// Sends the random commands of one family to two servers and compares their replies, and in the end their keys.
///
/// Commands are sent in batches, so that both servers work at the same time. After a difference the rest of a batch says nothing, so
/// batches are short then, and become longer while all goes well.
final class DifferentialRun {
    private static final int BATCH_MIN = 32;
    private static final int BATCH_MAX = 512;

    /// The part of what was the same since the last difference that is sent at once.
    private static final int BATCH_PART = 8;

    /// How many commands before a difference are printed with it.
    private static final int RECENT_COMMANDS = 12;

    /// A family ends when it has found so many differences.
    private static final int DIFFERENCES_MAX = 10;

    /// A server, or the harness in place of one.
    interface Server {
        /// Sends commands. Then there is one reply to read for each of them.
        void send(List<List<String>> commands) throws IOException;

        byte[] readBytes() throws IOException;
    }

    private final Server ours;
    private final Server theirs;
    private final Peer peer;
    private final KnownDifferences known;

    /// The first difference of each kind, by command and beginning of the replies.
    private final Map<String, String> differences = new LinkedHashMap<>();

    /// What the servers were sent since their keys were the same for certain, as far as it is worth printing.
    private List<List<String>> recent = List.of();

    /// @param peer what `theirs` is
    DifferentialRun(Server ours, Server theirs, Peer peer) {
        this.peer = peer;
        this.known = new KnownDifferences(peer);
        this.ours = ours;
        this.theirs = theirs;
    }

    /// {@return descriptions of all differences}
    Collection<String> compare(Family family, Random random, int commands) throws IOException {
        reset();
        int same = 0;
        for (int compared = 0; compared < commands && differences.size() < DIFFERENCES_MAX; ) {
            int size = Math.clamp(same / BATCH_PART, BATCH_MIN, BATCH_MAX);
            List<List<String>> batch = batch(family, random, Math.min(size, commands - compared));
            int alike = compare(batch);
            compared += Math.max(1, alike);
            same += alike;
            if (alike < batch.size()) {
                reset();
                same = 0;
            }
        }
        if (differences.isEmpty()) {
            compareKeys();
        }
        return differences.values();
    }

    private List<List<String>> batch(Family family, Random random, int size) {
        List<List<String>> batch = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            List<String> command = family.next(random);
            if (command.getFirst().equals("RANDOMKEY") || command.getFirst().equals("SCAN")) {
                // It is chance which expired keys these commands find and delete, so delete all of
                // them first.
                batch.add(CommandGenerator.touchAllKeys());
            }
            batch.addAll(
                    peer.redis() >= 800
                            ? StreamDifferences.withLimitedCounts(command)
                            : List.of(command));
        }
        return batch;
    }

    /// Gives both servers the same state again, whatever a run or a difference has left.
    private void reset() throws IOException {
        List<List<String>> commands = new ArrayList<>();
        commands.add(List.of("DISCARD"));
        commands.add(List.of("UNWATCH"));
        commands.add(List.of("SELECT", "0"));
        commands.add(List.of("FLUSHALL"));
        // On both servers a key is deleted only when a command finds it expired.
        commands.add(List.of("DEBUG", "SET-ACTIVE-EXPIRE", "0"));
        for (String setting :
                List.of(
                        "set-max-intset-entries 512",
                        "hll-sparse-max-bytes 3000",
                        "list-max-listpack-size -2",
                        // Replies of 512 MB would not fit into the test's memory; both servers
                        // enforce the limit in the same way.
                        "proto-max-bulk-len 1mb",
                        "zset-max-listpack-entries 128",
                        "zset-max-listpack-value 64",
                        "stream-node-max-bytes 4096",
                        "stream-node-max-entries 100")) {
            List<String> words = List.of(setting.split(" ", -1));
            commands.add(List.of("CONFIG", "SET", words.getFirst(), words.getLast()));
        }
        exchange(commands);
        recent = List.of();
    }

    /// The replies of both servers to one command.
    private record Answers(List<String> command, byte[] our, byte[] their) {
        boolean isEqual() {
            return Arrays.equals(our, their);
        }

        /// {@return whether only one server did what was wanted, so that their keys may differ now}
        boolean isDoneByOne() {
            boolean counts = Set.of("EXEC", "ZRANGESTORE").contains(command.getFirst());
            return (our[0] == '-') != (their[0] == '-') || (counts && our[1] != their[1]);
        }
    }

    private boolean isAcceptable(Answers answers) {
        return answers.isEqual()
                || known.acceptable(
                        answers.command, Reply.of(answers.our), Reply.of(answers.their));
    }

    private List<Answers> exchange(List<List<String>> commands) throws IOException {
        List<Answers> answers = new ArrayList<>();
        for (int from = 0; from < commands.size(); from = answers.size()) {
            List<List<String>> batch = commands.subList(from, endOfBatch(commands, from));
            theirs.send(batch);
            ours.send(batch);
            for (List<String> command : batch) {
                answers.add(new Answers(command, ours.readBytes(), theirs.readBytes()));
            }
        }
        return answers;
    }

    /// Valkey 9.1 can leave the rest of a pipeline in its query buffer after a command has blocked.
    private int endOfBatch(List<List<String>> commands, int from) {
        int end = Math.min(commands.size(), from + BATCH_MAX);
        for (int i = from; i < end && peer.isValkey(); i++) {
            if (commands.get(i).stream().anyMatch("BLOCK"::equalsIgnoreCase)) {
                return i + 1;
            }
        }
        return end;
    }

    /// {@return after how many commands the servers no longer held the same keys: all of them if they still do}
    private int compare(List<List<String>> batch) throws IOException {
        List<Answers> answers = exchange(batch);
        for (int i = 0; i < answers.size(); i++) {
            if (!isAcceptable(answers.get(i))) {
                List<List<String>> before = new ArrayList<>(recent);
                before.addAll(batch.subList(0, i));
                addDifference(answers.get(i), last(before));
                return i;
            }
            if (answers.get(i).isDoneByOne() && mayWrite(batch.get(i).getFirst())) {
                // A known difference, after which the keys are not the same.
                return i;
            }
        }
        recent = batch;
        return batch.size();
    }

    private boolean mayWrite(String command) {
        return peer.isWrite(command) || command.equalsIgnoreCase("EXEC");
    }

    private static List<List<String>> last(List<List<String>> commands) {
        return commands.subList(Math.max(0, commands.size() - RECENT_COMMANDS), commands.size());
    }

    private void addDifference(Answers answers, List<List<String>> before) {
        String our = Reply.of(answers.our).toString();
        String their = Reply.of(answers.their).toString();
        var text = new StringBuilder("\ncommand ").append(answers.command);
        text.append("\n ours   ").append(our).append("\n theirs ").append(their);
        text.append("\n after");
        before.forEach(command -> text.append("\n  ").append(command));
        String kind = answers.command.getFirst() + " " + start(our) + " " + start(their);
        differences.putIfAbsent(kind.toLowerCase(Locale.ROOT), text.toString());
    }

    private static String start(String reply) {
        return reply.substring(0, Math.min(reply.length(), 16)).replaceAll("[0-9]+", "0");
    }

    private void compareKeys() throws IOException {
        // Ends a transaction that is still open.
        exchange(List.of(List.of("DISCARD")));
        for (int database = 0; database < CommandHarness.DATABASES; database++) {
            exchange(List.of(List.of("SELECT", "" + database)));
            Answers all = exchange(List.of(List.of("KEYS", "*"))).getFirst();
            var keys = new TreeSet<String>();
            Reply.of(all.our).elements().forEach(key -> keys.add(key.string()));
            Reply.of(all.their).elements().forEach(key -> keys.add(key.string()));
            compareKeys(List.copyOf(keys));
        }
    }

    private void compareKeys(List<String> keys) throws IOException {
        List<Answers> types = ask(keys.stream().map(key -> List.of("TYPE", key)).toList());
        List<Answers> encodings =
                ask(keys.stream().map(key -> List.of("OBJECT", "ENCODING", key)).toList());
        ask(keys.stream().map(key -> List.of("PEXPIRETIME", key)).toList());
        List<List<String>> questions = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            questions.add(content(Reply.of(types.get(i).their).text(), keys.get(i)));
        }
        List<Answers> contents = ask(questions);
        for (int i = 0; i < keys.size(); i++) {
            String encoding = Reply.of(encodings.get(i).their).string();
            String question = questions.get(i).getFirst();
            // The order of their elements is defined; only a set may have been copied from a hash
            // table.
            boolean ordered =
                    encoding.equals("intset")
                            || (encoding.equals("listpack") && !question.equals("SMEMBERS"));
            if (ordered
                    && encodings.get(i).isEqual()
                    && !question.equals("ZRANGE")
                    && !contents.get(i).isEqual()) {
                addDifference(contents.get(i), List.of());
            }
        }
    }

    private List<Answers> ask(List<List<String>> questions) throws IOException {
        List<Answers> answers = exchange(questions);
        answers.stream()
                .filter(answer -> !isAcceptable(answer))
                .forEach(answer -> addDifference(answer, List.of()));
        return answers;
    }

    /// {@return the command that returns the whole value}
    static List<String> content(String type, String key) {
        return switch (type) {
            case "hash" -> List.of("HGETALL", key);
            case "list" -> List.of("LRANGE", key, "0", "-1");
            case "set" -> List.of("SMEMBERS", key);
            case "zset" -> List.of("ZRANGE", key, "0", "-1", "WITHSCORES");
            case "stream" -> List.of("XINFO", "STREAM", key, "FULL", "COUNT", "0");
            case "array" -> List.of("ARSCAN", key, "0", "18446744073709551614");
            case "ReJSON-RL" -> List.of("JSON.GET", key);
            default -> List.of("GET", key);
        };
    }
}
