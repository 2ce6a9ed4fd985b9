// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.table;

import dev.dunlin.node.acl.Need;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.args.Reach;
import dev.dunlin.node.command.args.Secrets;
import dev.dunlin.node.command.events.KeyEvents;
import dev.dunlin.node.observe.LatencyHistogram;
import dev.dunlin.node.resp.RespError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One row of the command table: a command, or a subcommand of a container such as CONFIG.
///
/// The row also counts its calls, so it belongs to one node.
///
/// Thread: owned by the node's loop.
public final class Command {
    /// What runs a command: always a `Handler`. The table only keeps it, so that rows and clients do not depend on the engine.
    public interface Action {}

    private static final Set<Flag> DECIDED_BY_SCRIPTS =
            Set.of(Flag.WRITE, Flag.MAY_REPLICATE, Flag.DENYOOM, Flag.STALE);

    private final String name;
    private final String shortName;
    private final int arity;
    private final List<KeySpec> keySpecs;
    private final Action action;
    private long flagBits;
    private final List<String> categories;
    private final List<Command> subcommands;
    private final @Nullable CommandIndex subcommandIndex;
    private final int firstKey;
    private final int lastKey;
    private final int keyStep;
    private final boolean container;
    private final boolean hasKeys;
    private final boolean isExec;

    private boolean isShort;
    private boolean concernsKeys;
    private boolean runsScripts;
    private String event;
    private Predicate<Args> auditedIf = _ -> true;
    private IntPredicate shown = _ -> has(Flag.PLAIN_ARGS) || has(Flag.FLUSHES);
    private @Nullable KeyFinder keyFinder;
    private @Nullable KeyFlags keyFlags;
    private @Nullable CallFlags callFlags;
    private @Nullable Predicate<Args> asksOnly;

    /// The results of [#withFlags], by their flags.
    private final Map<Set<Flag>, Command> variants = new HashMap<>(0);

    private Secrets secrets = Secrets.NONE;
    private Reach reach = Reach.NOTHING;
    private boolean usesDatabase;
    private int id;

    /// What the keys of each specification need.
    private final List<Need> needs;

    private long calls;
    private long nanoseconds;
    private @Nullable LatencyHistogram histogram;
    private long rejected;
    private long failed;

    /// Families create their rows with `Rows`.
    public Command(
            String name,
            int arity,
            List<KeySpec> keySpecs,
            Action action,
            Set<Flag> flags,
            List<String> categories,
            List<Command> subcommands) {
        this.name = name;
        this.shortName = name.substring(name.indexOf('|') + 1);
        this.arity = arity;
        this.keySpecs = keySpecs;
        this.action = action;
        this.event = KeyEvents.of(name);
        this.flagBits = flags.stream().mapToLong(Flag::bit).sum();
        long inherited = flags.stream().filter(f -> !f.isPrinted()).mapToLong(Flag::bit).sum();
        subcommands.forEach(subcommand -> subcommand.flagBits |= inherited);
        this.categories = categories;
        this.subcommands = subcommands;
        this.isShort = flags.contains(Flag.FAST);
        LegacyRange range = LegacyRange.of(keySpecs);
        this.firstKey = range.first;
        this.lastKey = range.last;
        this.keyStep = range.step;
        this.container = !subcommands.isEmpty();
        this.subcommandIndex = container ? indexOf(subcommands) : null;
        this.isExec = name.equals("exec");
        // Shard channels have slots as keys do, but there is nothing in the keyspace.
        this.hasKeys = keySpecs.stream().anyMatch(keys -> !keys.flags().contains("not_key"));
        this.concernsKeys = !keySpecs.isEmpty();
        this.usesDatabase =
                hasKeys
                        || categories().stream()
                                .anyMatch(Set.of("keyspace", "read", "write")::contains);
        // Modules declare every key as one that is changed.
        boolean onlyReads = has(Flag.MODULE) && has(Flag.READONLY);
        this.needs =
                keySpecs.stream()
                        .map(spec -> onlyReads ? Need.READ : Need.ofKey(spec.flags()))
                        .toList();
    }

    private static CommandIndex indexOf(List<Command> subcommands) {
        Map<String, Command> byName = new HashMap<>();
        subcommands.forEach(subcommand -> byName.putIfAbsent(subcommand.shortName, subcommand));
        return new CommandIndex(byName);
    }

    /// {@return the name in lower case; `container|subcommand` for a subcommand}
    public String name() {
        return name;
    }

    /// {@return the part of the name after the `|`, or all of it}
    public String shortName() {
        return shortName;
    }

    public int arity() {
        return arity;
    }

    public boolean acceptsArity(int arguments) {
        return arity >= 0 ? arguments == arity : arguments >= -arity;
    }

    /// {@return the error for a call that does not fit the arity} Redis names the commands of vector sets in upper case.
    public RespError wrongArity() {
        boolean ofVectorSet = has(Flag.MODULE) && !name.contains(".");
        return RespError.wrongArity(ofVectorSet ? name.toUpperCase(Locale.ROOT) : name);
    }

    public List<KeySpec> keySpecs() {
        return keySpecs;
    }

    public Action action() {
        return action;
    }

    public boolean has(Flag flag) {
        return (flagBits & flag.bit()) != 0;
    }

    /// {@return the flags that COMMAND prints}
    public List<Flag> flags() {
        return Arrays.stream(Flag.values()).filter(flag -> flag.isPrinted() && has(flag)).toList();
    }

    /// {@return the ACL categories without `@`: the declared ones, and those that follow from the flags as in Redis}
    public List<String> categories() {
        return has(Flag.MODULE) ? List.of() : categoriesInRules();
    }

    /// Same as [#categories], but commands of modules have some too, as in Redis 8: `-@write` must not leave BF.ADD.
    List<String> categoriesInRules() {
        List<String> all = new ArrayList<>(categories);
        if (has(Flag.WRITE)) {
            all.add("write");
        }
        if (has(Flag.READONLY) && !categories.contains("scripting")) {
            all.add("read");
        }
        if (has(Flag.ADMIN)) {
            all.add("admin");
            all.add("dangerous");
        }
        if (has(Flag.PUBSUB)) {
            all.add("pubsub");
        }
        all.add(has(Flag.FAST) ? "fast" : "slow");
        if (has(Flag.BLOCKING)) {
            all.add("blocking");
        }
        return all.stream().distinct().toList();
    }

    /// {@return whether the command only exists through its subcommands}
    public boolean isContainer() {
        return container;
    }

    /// {@return whether it is EXEC, which most checks must judge by the queued commands}
    public boolean isExec() {
        return isExec;
    }

    /// {@return whether the audit log records any call of it}
    public boolean isAudited() {
        return has(Flag.ADMIN) ? !has(Flag.SKIP_AUDIT) : has(Flag.AUDITED) || has(Flag.FLUSHES);
    }

    public boolean isAudited(Args args) {
        return isAudited() && auditedIf.test(args);
    }

    /// {@return this command, of which the audit log records only some calls}
    public Command auditedIf(Predicate<Args> recorded) {
        auditedIf = recorded;
        return this;
    }

    /// {@return this command, of which the audit log shows the arguments at these positions}
    public Command showing(IntPredicate positions) {
        shown = positions;
        return this;
    }

    /// {@return the positions that hold no value and no password, if the call has not failed}
    public IntStream shownArguments(Args args) {
        return IntStream.range(name.contains("|") ? 2 : 1, args.count()).filter(shown);
    }

    /// {@return this command, whose keyspace event has another name than the command}
    public Command emitting(String named) {
        event = KeyEvents.of(named);
        return this;
    }

    public List<Command> subcommands() {
        return subcommands;
    }

    /// {@return the subcommand that the arguments name, or this row if they need none; null if it is unknown}
    public @Nullable Command resolve(Args args) {
        return subcommandIndex == null || args.count() == 1
                ? this
                : subcommandIndex.find(args.address(1), args.bytes(1));
    }

    /// {@return position of the first key, 0 when there is none or it is not at a fixed place}
    public int firstKey() {
        return firstKey;
    }

    /// {@return position of the last key; negative counts from the end}
    public int lastKey() {
        return lastKey;
    }

    public int keyStep() {
        return keyStep;
    }

    public boolean hasKeys() {
        return hasKeys;
    }

    /// {@return whether the reply depends on which node owns the keys: the command names
    /// keys, or runs queued commands that may name some}
    public boolean concernsKeys() {
        return concernsKeys;
    }

    /// {@return whether it is a data command} Only those are logged, as they came or in another form.
    public boolean isLogged() {
        return has(Flag.WRITE) || has(Flag.MAY_REPLICATE);
    }

    /// {@return whether the command may read or change the data set, also without naming a key}
    public boolean showsData() {
        return concernsKeys
                || runsScripts
                || has(Flag.WRITE)
                || has(Flag.READONLY)
                || has(Flag.SHOWS_DATA);
    }

    /// {@return whether it is no write, and its reply depends on no other data than the keys in its arguments}
    public boolean readsOnlyNamedKeys() {
        return hasKeys && !runsScripts && !has(Flag.WRITE) && !has(Flag.READS_ANY_KEY);
    }

    /// {@return this command, which finds its keys with `finder` and not by its key specifications}
    public Command findingKeysBy(KeyFinder finder) {
        keyFinder = finder;
        return this;
    }

    /// {@return this command; `flagsOfCall` works out the flags of a key whose specification has `variable_flags`}
    public Command withKeyFlags(KeyFlags flagsOfCall) {
        keyFlags = flagsOfCall;
        return this;
    }

    /// {@return this command, which concerns keys although it names none, because it runs queued commands}
    public Command concerningKeys() {
        concernsKeys = true;
        return this;
    }

    /// {@return this command, which takes time only for the bytes that it moves, although Redis
    /// does not flag it `fast`; see `CommandTiming`}
    public Command takingShort() {
        isShort = true;
        return this;
    }

    /// {@return this command, with a declaration of which arguments are passwords or user names}
    public Command hiding(Secrets those) {
        secrets = those;
        return this;
    }

    /// {@return this command, with a declaration of what it accesses besides its keys}
    public Command reaching(Reach more) {
        reach = more;
        return this;
    }

    Reach reach() {
        return reach;
    }

    /// {@return this command, which leaves the client's database alone unless it names it}
    public Command ignoringDatabase() {
        usesDatabase = false;
        return this;
    }

    /// {@return whether it reads or changes the client's database}
    boolean usesDatabase() {
        return usesDatabase;
    }

    /// {@return its number in its table}
    public int id() {
        return id;
    }

    void id(int number) {
        id = number;
    }

    /// Passes the keys in these arguments to an ACL check.
    void visitKeys(Args args, CheckedCall check) {
        if (keyFinder != null) {
            forEachKey(args, (key, its) -> check.name(key, Need.ofKey(its)));
        } else if (hasKeys && isComplete(args)) {
            for (int i = 0; i < keySpecs.size(); i++) {
                keySpecs.get(i)
                        .forEachKey(
                                args,
                                check.keys(
                                        keyFlags == null
                                                ? needs.get(i)
                                                : Need.ofKey(keyFlags.of(args))));
            }
        }
    }

    /// {@return the positions of the arguments that must not be shown to anybody}
    public BitSet secrets(Args args) {
        var positions = new BitSet();
        secrets.mark(args, positions);
        return positions;
    }

    /// {@return the event that its changes usually are; see [KeyEvents]}
    public String event() {
        return event;
    }

    /// {@return this command, which runs a script}
    public Command runningScripts() {
        runsScripts = true;
        return this;
    }

    /// {@return this command, which runs a script that may declare flags of its own}
    public Command runningScripts(CallFlags declared) {
        callFlags = declared;
        return runningScripts();
    }

    /// {@return this command; a call that passes `test` only asks about the node} `Guards` judge it as a command without keys that
    /// writes nothing.
    public Command askingOnlyIf(Predicate<Args> test) {
        asksOnly = test;
        return this;
    }

    /// Finds the script that a call names, without running any code of users.
    @FunctionalInterface
    public interface CallFlags {
        /// {@return the script's flags for [#withFlags]; null if they are not known}
        @Nullable Set<Flag> of(Args args);
    }

    public boolean hasCallFlags() {
        return callFlags != null;
    }

    /// {@return the row by which `Guards` judge a call: this one, or one with the flags of the script that it runs}
    public Command forGuards(Args args) {
        if (asksOnly != null && asksOnly.test(args)) {
            var question =
                    new Command(name, arity, List.of(), action, Set.of(), categories, subcommands);
            question.id = id;
            return question;
        }
        Set<Flag> declared = callFlags == null ? null : callFlags.of(args);
        return declared == null ? this : withFlags(declared);
    }

    /// {@return a copy of this row for `Guards`, in which `declared` replaces the flags that a script decides} It counts no calls.
    public Command withFlags(Set<Flag> declared) {
        Command variant = variants.get(declared);
        if (variant == null) {
            Set<Flag> all = EnumSet.allOf(Flag.class);
            all.removeIf(flag -> !has(flag) || DECIDED_BY_SCRIPTS.contains(flag));
            all.addAll(declared);
            variant = new Command(name, arity, keySpecs, action, all, categories, subcommands);
            variant.id = id;
            variant.reach = reach;
            variant.runsScripts = runsScripts;
            variants.put(declared, variant);
        }
        return variant;
    }

    public boolean runsScripts() {
        return runsScripts;
    }

    /// Determines from the arguments what a call does with its key.
    @FunctionalInterface
    public interface KeyFlags {
        List<String> of(Args args);
    }

    /// Finds the keys of commands whose key specifications cannot say exactly where they are.
    @FunctionalInterface
    public interface KeyFinder {
        void forEachKey(Args args, IntConsumer visitor);
    }

    /// Visits the positions of all keys in these arguments.
    public void forEachKey(Args args, IntConsumer visitor) {
        KeyFinder finder = keyFinder;
        if (finder != null) {
            finder.forEachKey(args, visitor);
            return;
        }
        if (isComplete(args)) {
            for (int i = 0; i < keySpecs.size(); i++) {
                keySpecs.get(i).forEachKey(args, visitor);
            }
        }
    }

    /// Gets the position of a key, and the flags that say what the command does with it.
    @FunctionalInterface
    public interface KeyVisitor {
        void key(int position, List<String> flags);
    }

    /// Visits the positions of all keys in these arguments, with the flags that they have in this call.
    public void forEachKey(Args args, KeyVisitor visitor) {
        KeyFinder finder = keyFinder;
        if (finder != null) {
            finder.forEachKey(args, key -> visitor.key(key, keyFlags(foundBy(key), args)));
            return;
        }
        if (isComplete(args)) {
            for (KeySpec spec : keySpecs) {
                spec.forEachKey(args, key -> visitor.key(key, keyFlags(spec, args)));
            }
        }
    }

    /// {@return the specification of a key that a [KeyFinder] has found: the first one
    /// for the first key, the last one for all others}
    private KeySpec foundBy(int key) {
        return key == firstKey ? keySpecs.getFirst() : keySpecs.getLast();
    }

    private boolean isComplete(Args args) {
        for (int i = 0; i < keySpecs.size(); i++) {
            if (!keySpecs.get(i).isComplete(args)) {
                return false;
            }
        }
        return true;
    }

    /// Returns the flags of a key in one call. `variable_flags` is replaced by the flags that follow from the arguments.
    /// `incomplete` is left out, because it is about the specification and not about the key.
    private List<String> keyFlags(KeySpec spec, Args args) {
        KeyFlags ofCall = keyFlags;
        if (ofCall != null && spec.flags().contains("variable_flags")) {
            return ofCall.of(args);
        }
        return spec.flags().stream()
                .filter(flag -> !flag.equals("incomplete") && !flag.equals("variable_flags"))
                .toList();
    }

    public long calls() {
        return calls;
    }

    public long microseconds() {
        return nanoseconds / 1000;
    }

    public long rejected() {
        return rejected;
    }

    public long failed() {
        return failed;
    }

    public void countCall() {
        calls++;
    }

    /// {@return how long calls took, or null when none was timed}
    public @Nullable LatencyHistogram histogram() {
        return histogram;
    }

    /// Notes that `times` calls took `spent` nanoseconds each.
    ///
    /// @param tracked whether to count them in the histogram as well
    public void countNanos(long spent, int times, boolean tracked) {
        nanoseconds += spent * times;
        if (tracked) {
            LatencyHistogram kept = histogram;
            if (kept == null) {
                kept = new LatencyHistogram();
                histogram = kept;
            }
            kept.record(spent, times);
        }
    }

    /// {@return whether the command takes time only for the bytes that it moves; see `CommandTiming`}
    public boolean isShort() {
        return isShort;
    }

    public void countRejected() {
        rejected++;
    }

    /// Turns a call that has waited into a rejected one. CONFIG RESETSTAT may have removed the call already.
    public void countRejectedAfterWait() {
        calls = Math.max(0, calls - 1);
        rejected++;
    }

    public void countFailed() {
        failed++;
    }

    public void resetCounters() {
        calls = 0;
        nanoseconds = 0;
        histogram = null;
        rejected = 0;
        failed = 0;
    }

    /// First key, last key and step, as COMMAND has printed them since Redis 2.8.13. They are worked out
    /// from the key specifications with fixed positions.
    private record LegacyRange(int first, int last, int step) {
        static LegacyRange of(List<KeySpec> specs) {
            int first = 0;
            int last = 0;
            int step = 0;
            for (KeySpec spec : specs) {
                if (spec.begin() instanceof KeySpec.Begin.Index(int position)
                        && spec.find() instanceof KeySpec.Find.Range range) {
                    int end = range.lastKey() >= 0 ? position + range.lastKey() : range.lastKey();
                    if (first == 0) {
                        first = position;
                        last = end;
                        step = range.step();
                    } else if (position == last + 1 && range.step() == step) {
                        last = end;
                    }
                }
            }
            return new LegacyRange(first, last, step);
        }
    }
}
