package io.moldau.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Steps on a cluster, with a name such as {@code pair:kill-follower,kill-leader,elect-unclean}. */
record StepSequence(ClusterShape shape, List<OperatorStep> steps) {

    /** Reads a name. */
    static StepSequence parse(String name) {
        String[] parts = name.toUpperCase(Locale.ROOT).replace('-', '_').split("[:,]", -1);
        return new StepSequence(
                ClusterShape.valueOf(parts[0]),
                Stream.of(parts)
                        .skip(1)
                        .filter(part -> !part.isEmpty())
                        .map(OperatorStep::valueOf)
                        .toList());
    }

    StepSequence then(OperatorStep step) {
        List<OperatorStep> longer = new ArrayList<>(steps);
        longer.add(step);
        return new StepSequence(shape, longer);
    }

    @Override
    public String toString() {
        return (shape + ":" + steps.stream().map(OperatorStep::name).collect(Collectors.joining(",")))
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }
}
