// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.base.Digests;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.type.Digest;
import dev.dunlin.node.type.TypeMethods;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.Values;
import java.security.MessageDigest;

/// DEBUG DIGEST: a fingerprint of the data that does not depend on how it is stored, so that two servers can be compared.
///
/// Thread: owned by the node's loop; one object per command.
public final class DataSetDigest {
    private static final byte[] EXPIRES = "!!expire!!".getBytes(US_ASCII);

    private final Keyspace keyspace;
    private final Values values;
    private final MessageDigest sha1 = Digests.sha1();

    public DataSetDigest(Keyspace keyspace, Values values) {
        this.keyspace = keyspace;
        this.values = values;
    }

    /// {@return the fingerprint of all keys of all databases, in hexadecimal}
    public String all() {
        var all = new Digest(sha1);
        for (int i = 0; i < keyspace.databases(); i++) {
            if (keyspace.database(i).size() > 0) {
                all.mix(i);
                keyspace.database(i).forEach(ref -> all.xor(ofKey(ref)));
            }
        }
        return all.hex();
    }

    private Digest ofKey(int ref) {
        long entry = keyspace.allocator().address(ref);
        return addValue(new Digest(sha1).mix(Entry.key(entry), Entry.keyBytes(entry)), ref);
    }

    /// {@return the fingerprint of one value and of whether it expires, in hexadecimal}
    String ofValue(int ref) {
        var digest = new Digest(sha1);
        return (ref == CommandContext.MISSING ? digest : addValue(digest, ref)).hex();
    }

    private Digest addValue(Digest digest, int ref) {
        long entry = keyspace.allocator().address(ref);
        TypeMethods.of(Entry.kind(entry)).digest(values, ref, entry, digest);
        if (Entry.expires(entry)) {
            digest.xor(EXPIRES);
        }
        return digest;
    }
}
