package io.moldau.broker.inspect.relations;

import io.moldau.broker.snapshot.Source;
import io.moldau.protocol.relations.Relation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** The one list of a broker's relations. Any thread. */
public final class Catalog {
    private final List<Supplier<List<Source<?>>>> providers = new CopyOnWriteArrayList<>();

    /**
     * Adds relations.
     *
     * @param provider called for each lookup, on any thread, and not before: a start loads no definition, and the
     *     relations may change at run time
     */
    public void register(Supplier<List<Source<?>>> provider) {
        providers.add(provider);
    }

    /** Adds relations that never change, ahead of the others. The first lookup calls the provider. */
    public void registerFixed(Supplier<List<Source<?>>> provider) {
        AtomicReference<List<Source<?>>> known = new AtomicReference<>(List.of());
        providers.add(0, () -> known.updateAndGet(sources -> sources.isEmpty() ? provider.get() : sources));
    }

    /** The sources by the names of their relations, in the order of registration; the first of a name counts. */
    public Map<String, Source<?>> sources() {
        Map<String, Source<?>> sources = new LinkedHashMap<>();
        providers.forEach(provider -> provider.get()
                .forEach(source -> sources.putIfAbsent(source.relation().name(), source)));
        return sources;
    }

    /** All relations, in the order of registration. */
    public List<Relation> relations() {
        return sources().values().stream().map(Source::relation).toList();
    }
}
