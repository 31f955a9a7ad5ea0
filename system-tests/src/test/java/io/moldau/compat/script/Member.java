package io.moldau.compat.script;

import io.moldau.protocol.api.TopicPartition;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a member of either protocol knows, as a client would. */
final class Member {
    final String name;
    final Wire wire;

    String id;

    @Nullable
    String instanceId;

    /** Or its generation. */
    int epoch;

    int previousEpoch;

    /** In the last assignment that it has received. */
    Set<TopicPartition> assigned = Set.of();

    /** Those that it has been assigned and has not reported as released. */
    final Set<TopicPartition> held = new TreeSet<>();

    /** By the last assignment that added any. */
    Set<TopicPartition> gained = Set.of();

    /** By the last assignment that took any away. */
    Set<TopicPartition> lost = Set.of();

    Member(String name, Wire wire) {
        this.name = name;
        this.id = name;
        this.wire = wire;
    }

    void advanceTo(int next) {
        if (next != epoch) {
            previousEpoch = epoch;
            epoch = next;
        }
    }

    /** The option {@code epoch}: a number, {@code previous}, {@code next}, or by default the present one. */
    int epochOf(Step step, int otherwise) {
        return switch (step.text("epoch", "")) {
            case "previous" -> previousEpoch;
            case "next" -> epoch + 1;
            default -> step.number("epoch", otherwise);
        };
    }

    /** Partitions by their role for this member, since assignors pick different ones; or {@code topic:number,...}. */
    Set<TopicPartition> partitions(String role) {
        return switch (role) {
            case "assigned" -> assigned;
            case "held" -> Set.copyOf(held);
            case "gained" -> gained;
            case "lost" -> lost;
            case "kept" -> without(assigned, gained);
            default ->
                Step.split(role).stream()
                        .map(each -> each.split(":", 2))
                        .map(each -> new TopicPartition(each[0], Integer.parseInt(each[1])))
                        .collect(Collectors.toCollection(TreeSet::new));
        };
    }

    /** Notes which partitions the member tells its coordinator that it still has. */
    void report(Set<TopicPartition> owned) {
        held.retainAll(owned);
    }

    /** Takes an assignment, and describes the change. */
    String receive(Set<TopicPartition> next) {
        Set<TopicPartition> added = without(next, assigned);
        Set<TopicPartition> removed = without(assigned, next);
        gained = added.isEmpty() ? gained : added;
        lost = removed.isEmpty() ? lost : removed;
        assigned = next;
        held.addAll(next);
        return (added.isEmpty() ? "" : " +" + added.size()) + (removed.isEmpty() ? "" : " -" + removed.size());
    }

    void dropAll() {
        assigned = Set.of();
        held.clear();
    }

    private static Set<TopicPartition> without(Set<TopicPartition> all, Set<TopicPartition> some) {
        Set<TopicPartition> rest = new TreeSet<>(all);
        rest.removeAll(some);
        return rest;
    }
}
