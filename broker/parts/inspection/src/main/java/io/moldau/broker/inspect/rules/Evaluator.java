package io.moldau.broker.inspect.rules;

import io.moldau.broker.inspect.rules.datalog.Budget;
import io.moldau.broker.inspect.rules.datalog.Evaluation;
import io.moldau.broker.inspect.rules.datalog.Program;
import io.moldau.broker.inspect.rules.datalog.Signature;
import io.moldau.broker.inspect.rules.datalog.Tuple;
import io.moldau.broker.inspect.rules.datalog.ValueType;
import io.moldau.broker.relations.Row;
import io.moldau.protocol.message.FetchChangesResponse;
import io.moldau.protocol.message.FetchChangesResponse.RelationChanges;
import io.moldau.protocol.relations.RowCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Applies samples to the evaluation of one program. For one thread at a time, and not for loops. */
final class Evaluator {
    /** The fragments that a sample has, so that rules can tell a row that does not exist from one that was not read. */
    static final Signature SAMPLED = new Signature(
            "sampled",
            List.of("broker", "name", "captured_at"),
            List.of(ValueType.INTEGER, ValueType.TEXT, ValueType.INTEGER));

    private final Evaluation evaluation;

    /** The columns of {@link #SAMPLED} that the program reads; the shipped invariants read some. */
    private final int[] sampledColumns;

    private final List<Tuple> sampled = new ArrayList<>();
    private final Map<Integer, BrokerRows> brokers = new HashMap<>();
    private boolean wasComplete;

    Evaluator(Program program, Budget budget) {
        this.evaluation = new Evaluation(program, budget);
        this.sampledColumns = program.inputs().stream()
                .filter(input -> input.name().equals(SAMPLED.name()))
                .flatMap(input -> input.columns().stream())
                .mapToInt(SAMPLED.columns()::indexOf)
                .toArray();
    }

    /** Evaluates what each broker of the cluster has contributed to a sample. */
    RuleReport evaluate(Map<Integer, SampledBroker.Contribution> sample) {
        brokers.entrySet().stream()
                .filter(known -> !sample.containsKey(known.getKey()))
                .forEach(gone -> gone.getValue().setInSample(false));
        brokers.keySet().retainAll(sample.keySet());
        sampled.forEach(row -> evaluation.change(SAMPLED.name(), row, -1));
        sampled.clear();
        List<String> gaps = new ArrayList<>();
        sample.forEach((broker, contribution) -> apply(broker, contribution, gaps));
        sampled.forEach(row -> evaluation.change(SAMPLED.name(), row, 1));

        boolean isComplete = gaps.isEmpty();
        if (isComplete && !wasComplete) {
            gaps.add("rules compare two complete samples, and the controller has only one so far");
        }
        wasComplete = isComplete;
        return new RuleReport(evaluation.evaluate(), List.copyOf(gaps));
    }

    private void apply(int broker, SampledBroker.Contribution contribution, List<String> gaps) {
        BrokerRows rows = brokers.computeIfAbsent(broker, added -> new BrokerRows());
        List<FetchChangesResponse> responses = contribution.responses();
        responses.forEach(rows::apply);
        rows.setInSample(contribution.absence() == null);
        if (contribution.absence() != null) {
            gaps.add("broker " + broker + " is missing: " + contribution.absence());
            return;
        }
        for (RelationChanges relation : responses.get(responses.size() - 1).relations()) {
            if (relation.failure() == null) {
                sampled.add(Tuple.of((long) broker, relation.name(), relation.capturedAtMs())
                        .project(sampledColumns));
            } else {
                gaps.add("the %s of broker %d are missing: %s".formatted(relation.name(), broker, relation.failure()));
            }
        }
    }

    /**
     * The rows of one broker as of its last response. The evaluation has them only while they belong to the current
     * sample.
     */
    private final class BrokerRows {
        private final Map<String, Map<Tuple, Integer>> copiesByRelation = new HashMap<>();
        private boolean isInSample;

        void apply(FetchChangesResponse response) {
            if (response.isFull()) {
                setInSample(false);
                copiesByRelation.clear();
            }
            for (RelationChanges relation : response.relations()) {
                change(relation.name(), relation.removedRows(), -1);
                change(relation.name(), relation.addedRows(), 1);
            }
        }

        private void change(String relation, byte[] rows, int sign) {
            Map<Tuple, Integer> copies = copiesByRelation.computeIfAbsent(relation, first -> new HashMap<>());
            for (Row row : RowCodec.decode(rows)) {
                Tuple tuple = Conversions.tuple(row);
                copies.merge(tuple, sign, (known, change) -> known + change == 0 ? null : known + change);
                if (isInSample) {
                    evaluation.change(relation, tuple, sign);
                }
            }
        }

        void setInSample(boolean now) {
            if (now != isInSample) {
                isInSample = now;
                copiesByRelation.forEach((relation, rows) ->
                        rows.forEach((row, copies) -> evaluation.change(relation, row, now ? copies : -copies)));
            }
        }
    }
}
