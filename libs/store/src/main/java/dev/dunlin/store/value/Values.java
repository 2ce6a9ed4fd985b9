// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value;

import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.ScratchRegion;
import dev.dunlin.store.value.array.ArrayLoader;
import dev.dunlin.store.value.array.ArrayValue;
import dev.dunlin.store.value.collection.HashValue;
import dev.dunlin.store.value.collection.ListValue;
import dev.dunlin.store.value.collection.PackLoader;
import dev.dunlin.store.value.collection.SetLimits;
import dev.dunlin.store.value.collection.SetMember;
import dev.dunlin.store.value.collection.SetValue;
import dev.dunlin.store.value.collection.SortedSetValue;
import dev.dunlin.store.value.json.JsonParser;
import dev.dunlin.store.value.json.JsonPrinter;
import dev.dunlin.store.value.json.JsonValue;
import dev.dunlin.store.value.sketch.BloomFilter;
import dev.dunlin.store.value.sketch.CountMinSketch;
import dev.dunlin.store.value.sketch.CuckooFilter;
import dev.dunlin.store.value.sketch.HyperLogLog;
import dev.dunlin.store.value.sketch.TDigest;
import dev.dunlin.store.value.sketch.TopK;
import dev.dunlin.store.value.stream.StreamBuilder;
import dev.dunlin.store.value.stream.StreamValue;
import dev.dunlin.store.value.vector.VectorSetBuilder;
import dev.dunlin.store.value.vector.VectorSetValue;

/// The flyweights that work on the values of a keyspace, one or more for each type.
///
/// Thread: owned by the node's loop.
public final class Values {
    private final HashValue hashes;
    private final SetValue sets;
    private final SetValue otherSets;
    private final SetValue setDrafts;
    private final SetMember member;
    private final HyperLogLog hyperLogLogs;
    private final ListValue lists;
    private final SortedSetValue sortedSets;
    private final SortedSetValue otherSortedSets;
    private final StreamValue streams;
    private final StreamBuilder streamBuilder;
    private final ArrayValue arrays;
    private final ArrayLoader arrayLoader;
    private final PackLoader packLoader;
    private final BloomFilter bloomFilters;
    private final CountMinSketch countMinSketches;
    private final TopK topKs;
    private final CuckooFilter cuckooFilters;
    private final TDigest tDigests;
    private final VectorSetValue vectorSets;
    private final VectorSetBuilder vectorSetBuilder;
    private final JsonValue documents;
    private final JsonParser jsonParser = new JsonParser();
    private final JsonPrinter jsonPrinter;

    public Values(Keyspace keyspace) {
        this.hashes = new HashValue(keyspace);
        this.sets = new SetValue(keyspace);
        this.otherSets = new SetValue(keyspace);
        this.setDrafts = new SetValue(keyspace);
        this.member = SetValue.newMember(keyspace);
        this.hyperLogLogs = new HyperLogLog(keyspace);
        this.lists = new ListValue(keyspace);
        this.sortedSets = new SortedSetValue(keyspace);
        this.otherSortedSets = new SortedSetValue(keyspace);
        this.streams = new StreamValue(keyspace);
        this.streamBuilder = new StreamBuilder(keyspace);
        this.arrays = new ArrayValue(keyspace);
        this.arrayLoader = new ArrayLoader(keyspace);
        this.packLoader = new PackLoader(keyspace);
        this.bloomFilters = new BloomFilter(keyspace);
        this.countMinSketches = new CountMinSketch(keyspace);
        this.topKs = new TopK(keyspace);
        this.cuckooFilters = new CuckooFilter(keyspace);
        this.tDigests = new TDigest(keyspace);
        this.vectorSets = new VectorSetValue(keyspace);
        this.vectorSetBuilder = new VectorSetBuilder(keyspace);
        this.documents = new JsonValue(keyspace);
        keyspace.onClose(jsonParser::close);
        var text = new ScratchRegion(JsonPrinter.REGION_BYTES);
        keyspace.onClose(text::close);
        this.jsonPrinter = new JsonPrinter(text);
    }

    public HashValue hashes() {
        return hashes;
    }

    public SetValue sets() {
        return sets;
    }

    /// {@return a second flyweight, for looking at other sets while the first one goes through a set}
    public SetValue otherSets() {
        return otherSets;
    }

    /// {@return the flyweight for drafts: sets that have no key yet}
    public SetValue setDrafts() {
        return setDrafts;
    }

    /// {@return the flyweight for a member that is an argument of a command}
    public SetMember member() {
        return member;
    }

    public void setLimits(SetLimits limits) {
        sets.limits(limits);
        otherSets.limits(limits);
        setDrafts.limits(limits);
    }

    public HyperLogLog hyperLogLogs() {
        return hyperLogLogs;
    }

    public ListValue lists() {
        return lists;
    }

    public SortedSetValue sortedSets() {
        return sortedSets;
    }

    /// {@return a second flyweight, for commands that work on two sorted sets at a time}
    public SortedSetValue otherSortedSets() {
        return otherSortedSets;
    }

    /// Sets the limits of small sorted sets; see [SortedSetValue#limits].
    public void sortedSetLimits(long elements, long bytes) {
        sortedSets.limits(elements, bytes);
        otherSortedSets.limits(elements, bytes);
    }

    public StreamValue streams() {
        return streams;
    }

    /// {@return the builder that puts streams together from their parts}
    public StreamBuilder streamBuilder() {
        return streamBuilder;
    }

    public ArrayValue arrays() {
        return arrays;
    }

    public ArrayLoader arrayLoader() {
        return arrayLoader;
    }

    public PackLoader packLoader() {
        return packLoader;
    }

    public JsonValue documents() {
        return documents;
    }

    public JsonParser jsonParser() {
        return jsonParser;
    }

    public JsonPrinter jsonPrinter() {
        return jsonPrinter;
    }

    public BloomFilter bloomFilters() {
        return bloomFilters;
    }

    public CountMinSketch countMinSketches() {
        return countMinSketches;
    }

    public TopK topKs() {
        return topKs;
    }

    public CuckooFilter cuckooFilters() {
        return cuckooFilters;
    }

    public TDigest tDigests() {
        return tDigests;
    }

    public VectorSetValue vectorSets() {
        return vectorSets;
    }

    /// {@return the builder that puts vector sets together from their elements}
    public VectorSetBuilder vectorSetBuilder() {
        return vectorSetBuilder;
    }
}
