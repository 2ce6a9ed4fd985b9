// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.base.cluster.RecentDenial;
import dev.dunlin.node.heap.HeapAccount;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// All users of a node. There is always a user named `default`. A client has that user until it
/// authenticates.
///
/// Thread: owned by the node's loop.
public final class Users {

    /// For the rules of one command or line.
    public static final int RULE_BYTES_MAX = 1 << 20;

    private final Catalog catalog;
    private final BooleanSupplier allChannels;
    private Consumer<Set<User>> onChange = _ -> {};
    private final Map<String, User> byName = new TreeMap<>();
    private final User defaultUser = new User(User.DEFAULT);
    private final HeapAccount heap;
    private final RecentDenials denials = new RecentDenials();

    /// @param allChannels whether a selector begins with all channels (`acl-pubsub-default`)
    public Users(Catalog catalog, BooleanSupplier allChannels, HeapAccount heap) {
        this.heap = heap;
        this.catalog = catalog;
        this.allChannels = allChannels;

        byName.put(User.DEFAULT, defaultUser);
        heap.charge(heapBytes(defaultUser));
        put(User.DEFAULT, everything());
    }

    /// Sets the listener for users that have been deleted or have new rights.
    public void onChange(Consumer<Set<User>> listener) {
        onChange = listener;
    }

    public User defaultUser() {
        return defaultUser;
    }

    /// {@return whether a new client must authenticate first}
    public boolean requiresAuthentication() {
        return defaultUser.rights().needsPassword() || !defaultUser.rights().isEnabled();
    }

    /// {@return whether any client must log in to get its rights}
    public boolean hasPassword() {
        return requiresAuthentication()
                || byName.values().stream()
                        .anyMatch(
                                user -> user.rights().isEnabled() && user.rights().needsPassword());
    }

    public @Nullable User find(String name) {
        return byName.get(name);
    }

    /// {@return all users, by name}
    public Collection<User> all() {
        return Collections.unmodifiableCollection(byName.values());
    }

    /// {@return the user, if it exists, is enabled and has this password}
    public @Nullable User authenticate(String name, String password) {
        User user = byName.get(name);
        return user != null && user.rights().accepts(password) ? user : null;
    }

    /// {@return whether a user may run a command that has no keys}
    public boolean mayRun(User user, String command) {
        try {
            return user.rights().check(new BareRequest(catalog.commands(command).nextSetBit(0)))
                    == null;
        } catch (RuleException noSuchCommand) {
            return false;
        }
    }

    public void countDenial(User user, String command, Denial.Reason reason, long steadyMs) {
        user.stats().countDenial();
        denials.add(user, command, reason, steadyMs);
    }

    /// {@return what was denied lately under the present rules, the latest first}
    List<RecentDenial> recentDenials(long steadyMs) {
        return denials.list(steadyMs, catalog::isDangerous);
    }

    /// For CONFIG RESETSTAT.
    public void resetStats() {
        byName.values().forEach(user -> user.stats().reset());
        denials.clear();
    }

    /// Applies all rules or none, to a new user if there is none of that name.
    public void set(String name, List<String> rules) throws RuleException {
        User old = byName.get(name);
        Rights rights =
                old == null
                        ? declare(name, rules)
                        : old.rights().with(rules, catalog, allChannels.getAsBoolean());
        requireRoom(
                heap.bytes()
                        - (old == null ? 0 : heapBytes(old))
                        + name.length()
                        + rights.heapBytes());
        onChange.accept(Set.of(put(name, rights)));
    }

    /// {@return the rights that a new user would have}
    Rights declare(String name, List<String> rules) throws RuleException {
        if (!RuleText.isWord(name)) {
            throw new RuleException("Usernames can't contain spaces or null characters");
        }
        return new Rights(allChannels.getAsBoolean())
                .with(rules, catalog, allChannels.getAsBoolean());
    }

    Rights everything() {
        return Rights.everything(catalog);
    }

    Catalog catalog() {
        return catalog;
    }

    /// Refuses a total size of all users that is over the limit. Users may take half of the node's
    /// account, because ACL LOAD and ACL LIST copy them.
    void requireRoom(long bytes) throws RuleException {
        long moreBytes = bytes - heap.bytes();
        if (moreBytes > 0 && (!heap.hasRoom(moreBytes) || bytes > HeapBudget.keptBytesMax() / 2)) {
            throw new RuleException("The Java heap has no room for more users; raise DUNLIN_HEAP");
        }
    }

    /// Replaces the passwords of `default`; without any, it needs none.
    void defaultPasswords(List<String> passwords) {
        put(User.DEFAULT, defaultUser.rights().withPasswords(passwords));
    }

    /// Makes these the only users; `default` must be among them.
    void replace(Map<String, Rights> declared) {
        Set<User> changed = new HashSet<>(byName.values());
        remove(byName.keySet().stream().filter(name -> !declared.containsKey(name)).toList());
        declared.forEach(this::put);
        onChange.accept(changed);
    }

    /// Gives a user these rights, and creates it if necessary.
    void replace(String name, Rights rights) {
        onChange.accept(Set.of(put(name, rights)));
    }

    /// {@return how many of them existed} `default` must not be among them.
    public int delete(List<String> names) {
        Set<User> deleted = remove(names);
        onChange.accept(deleted);
        return deleted.size();
    }

    private Set<User> remove(List<String> names) {
        Set<User> deleted = new HashSet<>();
        for (String name : names) {
            User user = byName.remove(name);
            if (user != null) {
                heap.release(heapBytes(user));
                // It may be in the middle of a transaction.
                user.rights(new Rights(false));
                denials.forget(user);
                deleted.add(user);
            }
        }
        return deleted;
    }

    private User put(String name, Rights rights) {
        User old = byName.get(name);
        heap.release(old == null ? 0 : heapBytes(old));
        User user = byName.computeIfAbsent(name, User::new);
        if (!user.rights().rules().equals(rights.rules())) {
            denials.forget(user);
        }
        user.rights(rights);
        heap.charge(heapBytes(user));
        return user;
    }

    private static long heapBytes(User user) {
        return user.name().length() + user.rights().heapBytes();
    }
}
