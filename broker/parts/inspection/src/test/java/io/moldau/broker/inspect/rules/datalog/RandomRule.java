package io.moldau.broker.inspect.rules.datalog;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A random safe rule, written both in Datalog and as a SELECT. Columns are named c0, c1 and so on. */
final class RandomRule {
    /**
     * Inputs and recursive relations have values from 0 to below this, so that joins find partners and recursions end.
     */
    static final int VALUES = 4;

    private record Expression(String datalog, String sql) {}

    private final Random random;
    private final List<Expression> variables = new ArrayList<>();
    private final List<String> body = new ArrayList<>();
    private final List<String> from = new ArrayList<>(List.of("(values 0) unit"));
    private final List<String> where = new ArrayList<>(List.of("true"));
    private final List<Expression> head = new ArrayList<>();
    private String grouping = "";

    RandomRule(Random random) {
        this.random = random;
    }

    /** Adds an atom that may bind variables. */
    void join(Signature relation, boolean isPrevious) {
        String alias = "t" + from.size();
        from.add(table(relation, isPrevious) + " " + alias);
        body.add(atom(relation, isPrevious, alias, where, true));
    }

    /** Adds a negated atom. */
    void exclude(Signature relation, boolean isPrevious) {
        List<String> conditions = new ArrayList<>(List.of("true"));
        body.add("not " + atom(relation, isPrevious, "n", conditions, false));
        where.add("not exists (select 1 from %s n where %s)"
                .formatted(table(relation, isPrevious), String.join(" and ", conditions)));
    }

    private static String table(Signature relation, boolean isPrevious) {
        return (isPrevious ? "previous_" : "") + relation.name();
    }

    private String atom(
            Signature relation, boolean isPrevious, String alias, List<String> conditions, boolean mayBind) {
        boolean isNamed = random.nextBoolean();
        List<String> arguments = new ArrayList<>();
        for (String column : relation.columns()) {
            arguments.add((isNamed ? column + ": " : "") + argument(alias + "." + column, conditions, mayBind));
        }
        if (isNamed) {
            Collections.shuffle(arguments, random);
        }
        return (isPrevious ? "previous " : "") + relation.name() + "(" + String.join(", ", arguments) + ")";
    }

    private String argument(String column, List<String> conditions, boolean mayBind) {
        if (random.nextInt(7) == 0) {
            return "_";
        }
        if (mayBind && random.nextInt(variables.size() + 3) < 3) {
            return bind(column);
        }
        Expression known = operand();
        conditions.add(column + " = " + known.sql());
        return known.datalog();
    }

    private String bind(String sql) {
        String name = "V" + variables.size();
        variables.add(new Expression(name, sql));
        where.add(sql + " is not null");
        return name;
    }

    /** Adds a comparison or an assignment. */
    void constrain() {
        if (random.nextBoolean()) {
            Expression value = arithmetic();
            body.add(bind(value.sql()) + " = " + value.datalog());
        } else {
            Expression comparison = combine("%s " + pick(List.of("=", "!=", "<", "<=", ">", ">=")) + " %s");
            body.add(comparison.datalog());
            where.add(comparison.sql());
        }
    }

    /** Ends the rule with its head. */
    void derive(int columns, boolean aggregates) {
        for (int i = aggregates ? 1 : 0; i < columns; i++) {
            head.add(random.nextInt(5) == 0 ? arithmetic() : operand());
        }
        if (aggregates) {
            int column = random.nextInt(columns);
            String keys = IntStream.range(0, columns)
                    .filter(i -> i != column)
                    .mapToObj(i -> "h" + i)
                    .collect(Collectors.joining(", "));
            grouping = (keys.isEmpty() ? "" : " group by " + keys) + " having count(*) > 0";
            head.add(
                    column,
                    random.nextInt(4) == 0
                            ? new Expression("count()", "count(*)")
                            : combine(pick(List.of("sum(%s - %s)", "min(%s + %s)", "max(%s + %s)"))));
        }
        Collections.shuffle(body, random);
    }

    private Expression arithmetic() {
        return combine("((%s " + pick(List.of("+", "+ 1 +", "+ 3 *")) + " %s) %% " + VALUES + ")");
    }

    private Expression combine(String format) {
        Expression left = operand();
        Expression right = operand();
        return new Expression(
                format.formatted(left.datalog(), right.datalog()), format.formatted(left.sql(), right.sql()));
    }

    private Expression operand() {
        String constant = String.valueOf(random.nextInt(VALUES));
        return variables.isEmpty() || random.nextInt(8) == 0
                ? new Expression(constant, "cast(" + constant + " as bigint)")
                : pick(variables);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    String datalog(String relation) {
        String terms = head.stream().map(Expression::datalog).collect(Collectors.joining(", "));
        return relation + "(" + terms + ")" + (body.isEmpty() ? "" : " :- " + String.join(", ", body)) + ".";
    }

    /** The SELECT, with text appended to its columns and to its conditions. */
    String sql(String moreColumns, String moreConditions) {
        String columns = IntStream.range(0, head.size())
                .mapToObj(i -> head.get(i).sql() + " h" + i)
                .collect(Collectors.joining(", "));
        return "select distinct " + columns + moreColumns + " from " + String.join(", ", from) + " where "
                + String.join(" and ", where) + moreConditions + grouping;
    }
}
