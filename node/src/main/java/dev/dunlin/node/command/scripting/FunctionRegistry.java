// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.base.UserData;
import dev.dunlin.lua.LuaFunction;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.FunctionLibraries;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The functions of all libraries, ready to be called.
///
/// The texts of the libraries are part of the data set ([FunctionLibraries]). Those of a file or a primary are stored without running them,
/// so no limit of time or memory can make a node refuse them. This registry loads them at the next use of a function.
///
/// Thread: owned by the node's loop.
final class FunctionRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(FunctionRegistry.class);

    /// Saves and FUNCTION DUMP copy the texts.
    private static final long TEXT_BYTES_MAX = HeapBudget.queueBytesMax();

    /// What a new library must leave free for running scripts. How much its top level retains is
    /// unknown, so the heap is measured.
    private static final long FREE_BYTES_MIN = HeapBudget.maxBytes() / 5;

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final RespError NO_ROOM =
            RespError.of(
                    "ERR no memory for more function libraries; use FUNCTION DELETE, or start the node with a larger DUNLIN_HEAP");

    /// A function that a library has registered.
    record Function(
            String name, LuaFunction code, ScriptFlags flags, @Nullable LuaString description) {}

    /// A library that has been loaded.
    record Library(String name, byte[] text, Map<String, Function> functions) {}

    private final FunctionLibraries texts;
    private final KeyspaceStats stats;
    private final LuaState state;
    private final LibraryLoader loader;
    private final Map<String, Library> libraries = new HashMap<>();

    /// The library of each function.
    private final Map<String, Library> owners = new HashMap<>();

    /// The name of each function, by that name in lower case. Stored libraries may have names that differ only in case, so an exact match
    /// comes first.
    private final Map<String, String> spellings = new HashMap<>();

    /// Stored texts whose load has failed or was killed, by name.
    private final Map<String, byte[]> failed = new LinkedHashMap<>();

    private long seen = -1;

    FunctionRegistry(FunctionLibraries texts, KeyspaceStats stats, ScriptRunner runner) {
        this.texts = texts;
        this.stats = stats;
        this.state = runner.createState();
        this.loader = new LibraryLoader(runner, state);
    }

    LuaState state() {
        return state;
    }

    /// {@return a function, null when there is none of this name}
    @Nullable Function find(String name) {
        if (!refresh() && !failed.isEmpty()) {
            retryFailed(name);
        }
        return loaded(name);
    }

    /// Same as [#find], but it runs no code: the result is also null if a library would have to be loaded first.
    @Nullable Function peek(String name) {
        return seen == texts.changes() ? loaded(name) : null;
    }

    private @Nullable Function loaded(String name) {
        String registered = registeredName(name);
        Library owner = owners.get(registered);
        return owner == null ? null : owner.functions.get(registered);
    }

    private String registeredName(String name) {
        return owners.containsKey(name) ? name : spellings.getOrDefault(lowerCase(name), name);
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /// Loads failed libraries again until one has this function, because the cause, such as a full heap, may be gone. One that fails again
    /// goes to the end of the list, so that the next call tries the others.
    private void retryFailed(String function) {
        long startedNs = System.nanoTime();
        for (int left = failed.size();
                left > 0 && loaded(function) == null && System.nanoTime() - startedNs < RETRY_NS;
                left--) {
            String name = failed.keySet().iterator().next();
            loadStored(name, Objects.requireNonNull(failed.remove(name)), true, startedNs);
        }
    }

    /// {@return the libraries that can be used, in the order of the data set}
    List<Library> libraries() {
        refresh();
        List<Library> all = new ArrayList<>();
        for (String name : texts.byName().keySet()) {
            Library library = libraries.get(name);
            if (library != null) {
                all.add(library);
            }
        }
        return all;
    }

    /// Loads stored libraries that are new, and forgets those that are gone.
    ///
    /// @return whether the stored libraries had changed
    boolean refresh() {
        if (seen == texts.changes()) {
            return false;
        }
        seen = texts.changes();
        forgetReplaced();
        long startedNs = System.nanoTime();
        for (Map.Entry<String, byte[]> text : new LinkedHashMap<>(texts.byName()).entrySet()) {
            if (!libraries.containsKey(text.getKey()) && !failed.containsKey(text.getKey())) {
                loadStored(text.getKey(), text.getValue(), false, startedNs);
            }
        }
        return true;
    }

    /// Frees the libraries whose texts are no longer stored. It runs no code of theirs.
    void forgetReplaced() {
        Map<String, byte[]> stored = texts.byName();
        failed.entrySet()
                .removeIf(text -> !Arrays.equals(text.getValue(), stored.get(text.getKey())));
        for (Library library : List.copyOf(libraries.values())) {
            if (!Arrays.equals(library.text, stored.get(library.name))) {
                forget(library.name);
            }
        }
    }

    private void loadStored(String name, byte[] text, boolean withDeadline, long startedNs) {
        try {
            register(loader.load(text, /* isStored= */ true, withDeadline, startedNs));
        } catch (CommandException e) {
            // The library came from a file or from the primary, so the error can only be logged.
            LOG.error(
                    "function library cannot be used name={} reason=\"{}\"",
                    name,
                    UserData.withoutQuotations(String.valueOf(e.getMessage())));
            failed.put(name, text);
        }
    }

    /// {@return a library that a client has sent; it is not added yet}
    ///
    /// @param startedNs when the command began
    /// @throws CommandException when it is not valid, takes too long, or leaves too little memory
    Library load(byte[] text, long startedNs) {
        Library library =
                loader.load(text, /* isStored= */ false, /* withDeadline= */ true, startedNs);
        // A library that replaces one of its size must fit even when no other would.
        boolean replaces = texts.byName().containsKey(library.name);
        CommandException.check(
                LuaState.hasRoom(replaces ? FREE_BYTES_MIN / 2 : FREE_BYTES_MIN), NO_ROOM);
        return library;
    }

    /// @throws CommandException unless the texts of all libraries may take so many bytes
    static void requireTextRoom(long bytes) {
        CommandException.check(bytes <= TEXT_BYTES_MAX, NO_ROOM);
    }

    /// {@return a function of this library that another library has too, or null}
    @Nullable String conflict(Library library) {
        for (String name : library.functions.keySet()) {
            Library owner = owners.get(registeredName(name));
            if (owner != null && !owner.name.equals(library.name)) {
                return name;
            }
        }
        return null;
    }

    /// Stores a library in the data set, in place of one with the same name.
    void put(Library library) {
        change(() -> texts.put(library.text));
        forget(library.name);
        register(library);
    }

    /// Removes a library from the data set.
    void remove(String name) {
        change(() -> texts.remove(name));
        forget(name);
    }

    /// Makes a change that the caller follows here, so that [#refresh] need not compare all libraries.
    private void change(Runnable change) {
        boolean current = seen == texts.changes();
        change.run();
        if (current) {
            seen = texts.changes();
        }
    }

    private void register(Library library) {
        libraries.put(library.name, library);
        for (String name : library.functions.keySet()) {
            owners.put(name, library);
            spellings.put(lowerCase(name), name);
        }
        stats.functions = owners.size();
    }

    private void forget(String name) {
        failed.remove(name);
        Library old = libraries.remove(name);
        if (old != null) {
            for (String function : old.functions.keySet()) {
                owners.computeIfPresent(
                        function, (_, owner) -> owner.name.equals(name) ? null : owner);
                if (!owners.containsKey(function)) {
                    spellings.remove(lowerCase(function), function);
                }
            }
            stats.functions = owners.size();
        }
    }
}
